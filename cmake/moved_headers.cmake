# SPDX-License-Identifier: BSL-1.0
#
# Earlier versions had these internal headers outside detail/. Their old include paths keep working: CMake writes a forwarding
# header for each into the folder `generated_headers`, and installs it.

# hearsay_forward(<module> <name>...): hearsay/<module>/<name>.hpp includes all that is public in the module.
function(hearsay_forward module)
  foreach(name IN LISTS ARGN)
    file(CONFIGURE OUTPUT ${generated_headers}/hearsay/${module}/${name}.hpp @ONLY CONTENT
         "// SPDX-License-Identifier: BSL-1.0\n#pragma once\n\n#include <hearsay/@module@.hpp>\n")
  endforeach()
endfunction()

hearsay_forward(gossip
  answers auditor batch_log comparison copies delta_parts departed ended_entries endings group keyed ledger listeners
  object_interface object_state object_table outbox peers pending_updates presence_table recorder resources rounds
  set_aside state_hash trains version_vector)
hearsay_forward(membership detector disputes handover)

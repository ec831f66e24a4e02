# SPDX-License-Identifier: BSL-1.0
if(NOT TARGET hearsay_dynamic)
  return()
endif()

hearsay_add_unit_test(unit_dynamic hearsay::dynamic)

# SPDX-License-Identifier: BSL-1.0
set(optimized "")
if(with_longest) # one search of all small histories would take minutes
  set(optimized OPTIMIZED)
endif()
set(parts 4)
math(EXPR last "${parts} - 1")
foreach(part RANGE ${last})
  hearsay_add_test(every_type_${part} ${optimized} SOURCES test_every_type.cpp ../memory.cpp ${PROJECT_SOURCE_DIR}/transport/sim/seeds.cpp
                   LIBS hearsay::laws hearsay::document)
  target_compile_definitions(every_type_${part} PRIVATE PART=${part} PARTS=${parts})
endforeach()

# SPDX-License-Identifier: BSL-1.0
hearsay_glob(sources *.cpp)
hearsay_library(crdt ${sources})
target_link_libraries(hearsay_crdt PUBLIC hearsay_uses::cereal hearsay_uses::fmt hearsay_uses::Boost PRIVATE ${CMAKE_DL_LIBS})
target_include_directories(hearsay_crdt PUBLIC $<BUILD_INTERFACE:${generated_headers}>)
if(MINGW) # a source with a few data types has more sections than a plain object file of Windows can hold
  target_compile_options(hearsay_crdt PUBLIC -Wa,-mbig-obj)
endif()

find_path(HEARSAY_XXHASH_INCLUDE_DIR xxhash.h REQUIRED DOC "Where xxhash.h is; compiled in, never linked")
target_include_directories(hearsay_crdt SYSTEM PRIVATE ${HEARSAY_XXHASH_INCLUDE_DIR})
if("${optimization_levels};${inherited_options}" MATCHES "-Og") # GCC then fails to inline what xxHash 0.8.1 demands
  target_compile_definitions(hearsay_crdt PRIVATE XXH_NO_INLINE_HINTS=1)
endif()

if(TARGET hearsay_uses::nlohmann_json)
  hearsay_glob(sources document/*.cpp)
  hearsay_library(document ${sources})
  target_link_libraries(hearsay_document PUBLIC hearsay_crdt hearsay_uses::nlohmann_json)
else()
  message(STATUS "hearsay: hearsay::document and hearsay::dynamic are left out, since nlohmann json 3.11 is missing "
                 "(Debian: nlohmann-json3-dev)")
endif()

hearsay_library(laws)
target_link_libraries(hearsay_laws INTERFACE hearsay_crdt)

# SPDX-License-Identifier: BSL-1.0
file(GLOB sources CONFIGURE_DEPENDS *.cpp)
hearsay_library(crdt ${sources})
target_link_libraries(hearsay_crdt PUBLIC cereal::cereal fmt::fmt Boost::headers PRIVATE ${CMAKE_DL_LIBS})

find_path(HEARSAY_XXHASH_INCLUDE_DIR xxhash.h REQUIRED DOC "Where xxhash.h is; compiled in, never linked")
target_include_directories(hearsay_crdt SYSTEM PRIVATE ${HEARSAY_XXHASH_INCLUDE_DIR})

hearsay_library(laws)
target_link_libraries(hearsay_laws INTERFACE hearsay_crdt)

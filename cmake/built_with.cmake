# SPDX-License-Identifier: BSL-1.0
#
# The compiled libraries and a program share objects of Boost and nlohmann json, whose layouts change between versions. This file notes
# the versions in a header, so that the compiler can refuse others. The header has no paths, which would keep clones from sharing a cache.

hearsay_headers_of(Boost)
hearsay_headers_of(nlohmann_json)
string(REPLACE . _ HEARSAY_BUILT_WITH_BOOST "${Boost_version}") # as BOOST_LIB_VERSION
set(HEARSAY_BUILT_WITH_JSON "${nlohmann_json_version}")
configure_file(cmake/built_with.hpp.in ${generated_headers}/hearsay/crdt/detail/built_with.hpp @ONLY)

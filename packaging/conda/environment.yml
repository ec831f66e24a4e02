# SPDX-License-Identifier: BSL-1.0
#
# The tools and libraries for ./scripts/demo and ./scripts/test, on any Linux and without root:
#
#     micromamba create --file packaging/conda/environment.yml
#     micromamba activate hearsay
name: hearsay
channels:
  - conda-forge
  - nodefaults
dependencies:
  # tools
  - ccache
  - cmake
  - gcc
  - gxx
  - ninja
  - pkg-config
  # libraries
  - cereal
  - cli11
  - cppzmq
  - fmt
  - libboost-headers
  - libsodium
  - libsqlite
  - nlohmann_json
  - openssl
  - xxhash
  - zeromq
  # tests
  - catch2
  - clang
  - clangxx
  - lld
  - procps-ng
  - python

# SPDX-License-Identifier: BSL-1.0
#
# The libraries for C++ as a conda package, built from this checkout:
#
#     rattler-build build --recipe packaging/conda --channel conda-forge --output-dir ../hearsay-package
package:
  name: libhearsay
  version: 0.5.0

source:
  path: ../..

build:
  skip: not linux
  script:
    - cmake -G Ninja -B conda-build $CMAKE_ARGS -DCMAKE_BUILD_TYPE=Release -DCMAKE_INSTALL_PREFIX="$PREFIX" -DCMAKE_INSTALL_LIBDIR=lib
      -DHEARSAY_BUILD_TESTS=OFF -DHEARSAY_BUILD_EXAMPLES=OFF -DHEARSAY_BUILD_C=OFF -DHEARSAY_WERROR=OFF
    - cmake --build conda-build --parallel "$CPU_COUNT"
    - cmake --install conda-build

requirements:
  build:
    - ${{ compiler('cxx') }}
    - cmake
    - ninja
    - pkg-config
  host:
    - cereal
    - cppzmq
    - fmt
    - libboost-headers
    - libsodium
    - libsqlite
    - nlohmann_json
    - openssl
    - xxhash
    - zeromq
  run: # the compiled libraries of `host` add themselves
    - cereal >=1.3.1
    - ${{ pin_compatible('libboost-headers', upper_bound='x.x') }}
    - ${{ pin_compatible('nlohmann_json', upper_bound='x.x.x') }}
  ignore_run_exports:
    from_package:
      - xxhash # compiled in

tests:
  - script:
      - sh tests/project/conda/readme_program
    files:
      source:
        - README.md
        - tests/project/conda/readme_program
        - tests/project/readme/program
    requirements:
      run:
        - cmake
        - gxx
        - ninja

about:
  summary: Replicated data types, and the gossip that keeps them equal on every machine
  license: BSL-1.0
  license_file: LICENSE

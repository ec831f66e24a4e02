# SPDX-License-Identifier: BSL-1.0
add_executable(hearsay-pages main.cpp)
hearsay_program(hearsay-pages)
target_link_libraries(hearsay-pages PRIVATE hearsay_common hearsay_web CLI11::CLI11)

# The modules for pages, as `npm pack` would pack them.
hearsay_glob(files ../web/*.js ../web/*.d.ts ../web/package.json ../web/README.md ${PROJECT_SOURCE_DIR}/LICENSE)
set(bundle "")
if(TARGET hearsay_wasm)
  hearsay_glob(replica ../../bindings/js/*.js ../../bindings/js/*.d.ts)
  list(APPEND files ${replica} ${PROJECT_BINARY_DIR}/bindings/js/replica.wasm)
  # Node.js loads one file faster than a dozen. Applications for browsers have a bundler of their own.
  find_program(HEARSAY_ESBUILD esbuild DOC "Bundles hearsay/replica for Node.js")
  if(HEARSAY_ESBUILD)
    set(bundle COMMAND ${HEARSAY_ESBUILD} package/replica_node.js --outdir=package --allow-overwrite --bundle --platform=node --format=esm
               --target=esnext # or a tsconfig.json above the build folder would choose one
               --external:*/replica_folder.js "--banner:js=// SPDX-License-Identifier: BSL-1.0" --log-level=warning)
  endif()
endif()
add_custom_command(OUTPUT hearsay.tgz DEPENDS ${files} VERBATIM
  COMMAND ${CMAKE_COMMAND} -E rm -rf package
  COMMAND ${CMAKE_COMMAND} -E make_directory package
  COMMAND ${CMAKE_COMMAND} -E copy ${files} package
  ${bundle}
  COMMAND ${CMAKE_COMMAND} -E tar czf hearsay.tgz package)
add_custom_target(hearsay_npm DEPENDS hearsay.tgz)
add_dependencies(hearsay-pages hearsay_npm)
if(TARGET hearsay_wasm)
  add_dependencies(hearsay_npm hearsay_wasm)
endif()

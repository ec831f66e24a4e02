# SPDX-License-Identifier: BSL-1.0
#
# The npm package, as `npm pack` would pack it. Without Emscripten, it has only the modules for connect().
include(wasm.cmake)

hearsay_glob(files *.js *.d.ts package.json README.md ${PROJECT_SOURCE_DIR}/LICENSE)
set(bundle "")
if(TARGET hearsay_wasm)
  list(APPEND files ${CMAKE_CURRENT_BINARY_DIR}/replica.wasm)
  # Node.js loads one file faster than a dozen. Applications for browsers have a bundler of their own.
  find_program(HEARSAY_ESBUILD esbuild DOC "Bundles hearsay/replica for Node.js")
  if(HEARSAY_ESBUILD)
    set(bundle COMMAND ${HEARSAY_ESBUILD} package/replica_node.js --outdir=package --allow-overwrite --bundle --platform=node --format=esm
               --target=esnext # or a tsconfig.json above the build folder would choose one
               --external:*/replica_folder.js "--banner:js=// SPDX-License-Identifier: BSL-1.0" --log-level=warning)
  endif()
else()
  list(FILTER files EXCLUDE REGEX "/(replica|react|prosemirror|tiptap)[^/]*$")
endif()
set(built ${PROJECT_BINARY_DIR}/examples/pages) # where scripts of users find it
add_custom_command(OUTPUT ${built}/hearsay.tgz DEPENDS ${files} VERBATIM
  COMMAND ${CMAKE_COMMAND} -E rm -rf package
  COMMAND ${CMAKE_COMMAND} -E make_directory package ${built}
  COMMAND ${CMAKE_COMMAND} -E copy ${files} package
  ${bundle}
  COMMAND ${CMAKE_COMMAND} -E tar czf ${built}/hearsay.tgz package)
add_custom_target(hearsay_npm DEPENDS ${built}/hearsay.tgz)
if(TARGET hearsay_wasm)
  add_dependencies(hearsay_npm hearsay_wasm)
endif()

# SPDX-License-Identifier: BSL-1.0
#
# replica.wasm, the module of hearsay/replica. Emscripten compiles it from the headers that the native build has found.
hearsay_glob(core core/*.cpp)
add_library(hearsay_js_core OBJECT EXCLUDE_FROM_ALL ${core}) # only for the linters
hearsay_warnings(hearsay_js_core)
target_include_directories(hearsay_js_core PUBLIC ${PROJECT_SOURCE_DIR})
target_link_libraries(hearsay_js_core PUBLIC hearsay_spaces hearsay_document)

execute_process(COMMAND ${PROJECT_SOURCE_DIR}/scripts/get_emscripten --where OUTPUT_VARIABLE own_emscripten OUTPUT_STRIP_TRAILING_WHITESPACE)
find_program(HEARSAY_EMSCRIPTEN em++ HINTS ${own_emscripten}/bin DOC "Compiles hearsay/replica")
if(NOT HEARSAY_EMSCRIPTEN)
  message(STATUS "hearsay: hearsay/replica is left out of the npm package, since Emscripten is missing (run scripts/get_emscripten)")
  return()
endif()
cmake_path(GET HEARSAY_EMSCRIPTEN PARENT_PATH tools)
cmake_path(GET tools PARENT_PATH prefix)
set(run ${CMAKE_COMMAND} -E env PATH=/usr/local/bin:/usr/bin:/bin:${tools} CONDA_PREFIX=${prefix})
execute_process(COMMAND ${run} ${HEARSAY_EMSCRIPTEN} -dumpversion OUTPUT_VARIABLE version OUTPUT_STRIP_TRAILING_WHITESPACE ERROR_QUIET)
if(NOT version VERSION_GREATER_EQUAL 3.1.69) # that of Debian 13
  message(STATUS "hearsay: hearsay/replica is left out of the npm package, since ${HEARSAY_EMSCRIPTEN} has the version '${version}', "
                 "and not 3.1.69 or later (run scripts/get_emscripten)")
  unset(HEARSAY_EMSCRIPTEN CACHE) # so that the next run looks again
  return()
endif()
if(HEARSAY_CCACHE)
  set(cached EM_COMPILER_WRAPPER=${PROJECT_SOURCE_DIR}/cmake/cached_compiler)
endif()

# The folders of these headers also have those of the system, so links lead to them.
file(MAKE_DIRECTORY ${CMAKE_CURRENT_BINARY_DIR}/headers)
foreach(each IN ITEMS Boost=boost cereal=cereal fmt=fmt nlohmann_json=nlohmann)
  string(REPLACE "=" ";" each ${each})
  list(POP_FRONT each library folder)
  hearsay_headers_of(${library})
  file(CREATE_LINK ${${library}_headers}/${folder} ${CMAKE_CURRENT_BINARY_DIR}/headers/${folder} SYMBOLIC)
endforeach()
file(CREATE_LINK ${HEARSAY_XXHASH_INCLUDE_DIR}/xxhash.h ${CMAKE_CURRENT_BINARY_DIR}/headers/xxhash.h SYMBOLIC)

set(root ${PROJECT_SOURCE_DIR})
hearsay_glob(types ${root}/crdt/*.cpp)
hearsay_glob(documents ${root}/crdt/document/*.cpp ${root}/transport/dynamic/*.cpp)
list(FILTER documents EXCLUDE REGEX "/dynamic/(any_object|status).cpp$") # these need a node
hearsay_glob(engine RECURSE ${root}/transport/gossip/*.cpp ${root}/transport/membership/*.cpp)
hearsay_glob(client ${root}/transport/spaces/access.cpp ${root}/transport/spaces/client*.cpp ${root}/transport/spaces/message.cpp)
# Each write passes through `core` and `hot`. Of the copies of an inline function, the linker keeps the first one.
string(JOIN | hot_names archives causal_context dot_index dot_text journal key_index mark_index marked_editor marks slot_table text text_tree assignment change document draft
  first_content path_encoding path_store route transaction values apply notes path_view records
  batch_log flush_queue object_state origins own_batches pending_updates recorder)
set(hot ${types} ${documents} ${engine})
list(FILTER hot INCLUDE REGEX "/(${hot_names})[.]cpp$")
set(rest ${documents} ${types} ${client})
foreach(part IN ITEMS engine rest)
  list(REMOVE_ITEM ${part} ${hot})
endforeach()
set(parts hot core engine rest)
set(levels -O2 -O2 -Oz -Oz)
foreach(part level IN ZIP_LISTS parts levels)
  list(TRANSFORM ${part} REPLACE "^${root}/(.*)$" "#include \"\\1\"\n" OUTPUT_VARIABLE lines)
  string(JOIN "" lines ${lines})
  file(CONFIGURE OUTPUT ${part}.cpp CONTENT "${lines}")
  add_custom_command(OUTPUT ${part}.o DEPENDS ${CMAKE_CURRENT_BINARY_DIR}/${part}.cpp DEPFILE ${part}.d VERBATIM
    COMMAND ${run} ${cached} ${HEARSAY_EMSCRIPTEN} -std=c++20 ${level} -DNDEBUG -fwasm-exceptions -DFMT_HEADER_ONLY "-DFMT_STATIC_THOUSANDS_SEPARATOR=','"
            -DJSON_NO_IO -w -I${root}/include -I${root} -isystem headers -MD -MF ${part}.d -c ${part}.cpp -o ${part}.o)
  list(APPEND objects ${part}.o)
endforeach()

# conda-forge pairs Emscripten 4.0 with an older Binaryen, with which a link with -Os fails. So wasm-opt runs by itself.
# It sorts the functions by their names and inlines no large ones, since gzip then finds similar code: each saves 7 %.
find_program(HEARSAY_WASM_OPT wasm-opt HINTS ${tools} REQUIRED)
set(features exception-handling bulk-memory nontrapping-float-to-int sign-ext mutable-globals reference-types multivalue)
list(TRANSFORM features PREPEND --enable-)
set(optimize ${HEARSAY_WASM_OPT} -Oz --one-caller-inline-max-function-size=40 --reorder-functions-by-name --strip-debug ${features})
if(HEARSAY_CCACHE)
  list(PREPEND optimize ${root}/cmake/cached_filter linked.wasm replica.wasm)
else()
  list(APPEND optimize linked.wasm -o replica.wasm)
endif()
add_custom_command(OUTPUT replica.wasm DEPENDS ${objects} VERBATIM
  COMMAND ${run} ${HEARSAY_EMSCRIPTEN} -O1 -fwasm-exceptions ${objects} -o linked.wasm --no-entry -sSTANDALONE_WASM -sALLOW_MEMORY_GROWTH
          -sSTACK_SIZE=1MB -sINITIAL_HEAP=1MB -sERROR_ON_UNDEFINED_SYMBOLS=0 -sWARN_ON_UNDEFINED_SYMBOLS=0 -Wl,--stack-first --profiling-funcs
  COMMAND ${optimize})
add_custom_target(hearsay_wasm DEPENDS replica.wasm)

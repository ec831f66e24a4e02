# SPDX-License-Identifier: BSL-1.0
set(HEARSAY_WEB ${CMAKE_CURRENT_SOURCE_DIR} CACHE INTERNAL "")

# hearsay_page(<target> <header> <file>...): compiles files of a page into a target. The header declares them as `page_files`.
function(hearsay_page target header)
  set(output ${CMAKE_CURRENT_BINARY_DIR}/${header})
  list(TRANSFORM ARGN PREPEND ${CMAKE_CURRENT_SOURCE_DIR}/ OUTPUT_VARIABLE files)
  add_custom_command(OUTPUT ${output}
    COMMAND ${CMAKE_COMMAND} "-DFILES=${files}" -DOUTPUT=${output} -P ${HEARSAY_WEB}/embed.cmake
    DEPENDS ${files} ${HEARSAY_WEB}/embed.cmake
    VERBATIM)
  target_sources(${target} PRIVATE ${output})
  target_include_directories(${target} PRIVATE ${CMAKE_CURRENT_BINARY_DIR})
endfunction()

add_library(hearsay_web STATIC access.cpp catalog.cpp connections.cpp guard.cpp node_objects.cpp object.cpp open_text.cpp
                               page.cpp pages.cpp server.cpp shared_document.cpp)
hearsay_program(hearsay_web)
set(modules hearsay.js node_address.js node_request.js request_queue.js event_stream.js shared_stream.js stream_worker.js unsent_work.js
            followed_object.js lifetime.js shared_values.js json_value.js shared_document.js text.js difference.js marks.js runs.js field.js)
list(TRANSFORM modules PREPEND ../../bindings/js/)
hearsay_page(hearsay_web hearsay_js.hpp ${modules})
target_include_directories(hearsay_web PUBLIC ${PROJECT_SOURCE_DIR}/programs)
target_link_libraries(hearsay_web PUBLIC hearsay::dynamic PkgConfig::httplib)

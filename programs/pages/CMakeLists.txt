# SPDX-License-Identifier: BSL-1.0
add_executable(hearsay-pages main.cpp)
hearsay_program(hearsay-pages)
target_link_libraries(hearsay-pages PRIVATE hearsay_common hearsay_web CLI11::CLI11)
add_dependencies(hearsay-pages hearsay_npm)

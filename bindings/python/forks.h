/* SPDX-License-Identifier: BSL-1.0 */
#pragma once

#include <Python.h>

/* Lets the main thread of each child process call a function before it runs other Python code. Unlike
 * os.register_at_fork, this also works if a server in C forks without telling Python, as uWSGI does. Does
 * nothing outside the main interpreter. */
void call_in_children(PyObject* function);

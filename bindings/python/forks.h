/* SPDX-License-Identifier: BSL-1.0 */
#pragma once

#include <Python.h>
#include <hearsay.h>

/* Lets the main thread of each child process call a function before it runs other Python code. Unlike
 * os.register_at_fork, this also works if a server in C forks without telling Python, as uWSGI does. Does
 * nothing outside the main interpreter. */
void call_in_children(PyObject* function);

/* Stops this node before the process forks. The node has to stay open. Returns 0 if there is no memory. */
int stop_at_next_fork(hearsay_node* node);

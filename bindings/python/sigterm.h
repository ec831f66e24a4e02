/* SPDX-License-Identifier: BSL-1.0 */
#pragma once

/* Lets the next SIGTERM write a byte to a descriptor, unless the program handles that signal itself. Python
 * cannot do that, since only its main thread may set a handler, and only that thread runs it. */
void divert_sigterm_to(int descriptor);

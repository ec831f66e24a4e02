/* SPDX-License-Identifier: BSL-1.0
 *
 * Handles SIGTERM unless the program does. Python cannot do that, since only its main thread may set a
 * handler, and only that thread runs it.
 */
#pragma once

#include <hearsay.h>

/* SIGTERM writes a byte to the descriptor. Further ones do nothing. */
void divert_sigterm_to(int descriptor);
/* Ends the process as SIGTERM does by default. */
void end_by_sigterm(void);
/* SIGTERM stops the node, which saves or hands over its updates, and then ends the process. That needs no
 * GIL. Returns 0 and sets errno if the system refuses. */
int stop_at_sigterm(hearsay_node* node);
/* Stops all these nodes for the end of the process. The functions below never return
 * afterwards, and neither does `stop_at_sigterm`. */
void stop_watched_nodes(void);
/* Call this before the node is closed. */
void forget_at_sigterm(hearsay_node* node);
/* Never returns if SIGTERM is stopping the nodes. The program would get an exception that is not its fault.
 */
void await_end_by_sigterm(void);

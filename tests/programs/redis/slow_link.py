# SPDX-License-Identifier: BSL-1.0
"""A link of 128 KiB/s on loopback."""
import contextlib
import socket
import socketserver
import threading
import time


def copy(source, target):
    with contextlib.suppress(OSError):
        while data := source.recv(8192):
            time.sleep(len(data) / 2**17)
            target.sendall(data)
    with contextlib.suppress(OSError):
        target.shutdown(socket.SHUT_RDWR)


@contextlib.contextmanager
def slow_link(endpoint):
    """Yields another endpoint that leads to this one."""
    def forward(near, *_):
        with contextlib.suppress(OSError), socket.create_connection(("127.0.0.1", int(endpoint.split(":")[-1]))) as far:
            threading.Thread(target=copy, args=(far, near), daemon=True).start()
            copy(near, far)

    with socketserver.ThreadingTCPServer(("127.0.0.1", 0), forward) as proxy:
        proxy.daemon_threads = True
        threading.Thread(target=proxy.serve_forever, daemon=True).start()
        try:
            yield f"tcp://127.0.0.1:{proxy.server_address[1]}"
        finally:
            proxy.shutdown()

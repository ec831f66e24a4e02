# SPDX-License-Identifier: BSL-1.0
"""own_network.py COMMAND...: runs a test in a network namespace with only a loopback interface, if Linux allows that.

Nodes keep dialling the port of a peer that has ended. If a node of another test got that port, the two clusters would merge.
"""
import ctypes
import fcntl
import os
import socket
import struct
import sys

CLONE_NEWUSER, CLONE_NEWNET = 0x10000000, 0x40000000
SIOCSIFFLAGS, IFF_UP = 0x8914, 1


def enter() -> None:
    user, group = os.geteuid(), os.getegid()
    if ctypes.CDLL(None).unshare(CLONE_NEWNET if user == 0 else CLONE_NEWNET | CLONE_NEWUSER) != 0:
        raise OSError("cannot create a network namespace")
    if user != 0:  # keeps the ids
        for name, text in (("setgroups", "deny"), ("uid_map", f"{user} {user} 1"), ("gid_map", f"{group} {group} 1")):
            with open(f"/proc/self/{name}", "w") as file:
                file.write(text)
    with socket.socket() as any_socket:
        fcntl.ioctl(any_socket, SIOCSIFFLAGS, struct.pack("16sH22x", b"lo", IFF_UP))


def allowed() -> bool:
    """A child tries first, since some systems refuse only the later steps, and there is no way back."""
    if os.fork() == 0:
        try:
            enter()
            os._exit(0)
        finally:
            os._exit(1)
    return os.wait()[1] == 0


if sys.platform == "linux" and allowed():
    enter()
os.execvp(sys.argv[1], sys.argv[1:])

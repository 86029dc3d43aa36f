"""A network namespace with one TAP. It has no name, so the kernel removes it with its last process and descriptor."""

import contextlib
import ctypes
import fcntl
import os
import signal
import socket
import struct
import subprocess

CLONE_NEWNET = 0x40000000
TUNSETIFF, IFF_TAP, IFF_NO_PI = 0x400454CA, 0x0002, 0x1000
# Hosts send everything to one static neighbor, and the switch goes by IP address. ARP would delay the end of a cut,
# and fill a table that all namespaces of the machine share.
GATEWAY, MAC = "10.77.255.254", "02:00:00:00:00:01"
# The switch may fall behind for a moment, which must not look like loss.
QUEUE_FRAMES = 10000

libc = ctypes.CDLL(None, use_errno=True)


def call(name, *args):
    if getattr(libc, name)(*args) != 0:
        raise OSError(f"{name}: {os.strerror(ctypes.get_errno())}")


def open_namespace():
    return os.open("/proc/self/ns/net", os.O_RDONLY)


@contextlib.contextmanager
def entered(*system_call):
    """Changes the namespace by that call, and goes back afterwards."""
    home = open_namespace()
    call(*system_call)
    try:
        yield
    finally:
        call("setns", home, CLONE_NEWNET)
        os.close(home)


class Host:
    def __init__(self, ip_program, mtu, address, segment):
        self.ip_program = ip_program
        self.mtu = mtu
        self.segment = segment
        with entered("unshare", CLONE_NEWNET):
            self.namespace = open_namespace()
            self.tap = os.open("/dev/net/tun", os.O_RDWR | os.O_NONBLOCK)
            fcntl.ioctl(self.tap, TUNSETIFF, struct.pack("16sH22x", b"eth0", IFF_TAP | IFF_NO_PI))
        self.set_address(address)

    def set_address(self, address):
        commands = f"""link set lo up
            link set eth0 address {MAC} mtu {self.mtu} txqueuelen {QUEUE_FRAMES} up
            address flush dev eth0
            address add {address}/32 dev eth0
            neighbor replace {GATEWAY} lladdr {MAC} dev eth0 nud permanent
            route replace default via {GATEWAY} dev eth0 onlink
        """
        with entered("setns", self.namespace, CLONE_NEWNET):
            done = subprocess.run([self.ip_program, "-batch", "-"], input=commands, capture_output=True, text=True)
        if done.returncode != 0:
            raise OSError(f"ip: {' '.join(done.stderr.split())}")
        self.address = address

    def path(self):
        return f"/proc/{os.getpid()}/fd/{self.namespace}"

    def new_socket(self):
        with entered("setns", self.namespace, CLONE_NEWNET):
            return socket.socket(type=socket.SOCK_STREAM | socket.SOCK_NONBLOCK)

    def deliver(self, frame):
        # A program may have taken its interface down.
        with contextlib.suppress(OSError):
            os.write(self.tap, frame)


def kill_programs(hosts):
    """Returns whether any ran in these hosts."""
    namespaces = {os.readlink(host.path()) for host in hosts}
    found = False
    for pid in filter(str.isdigit, os.listdir("/proc")):
        with contextlib.suppress(OSError):
            if os.readlink(f"/proc/{pid}/ns/net") in namespaces:
                os.kill(int(pid), signal.SIGKILL)
                found = True
    return found

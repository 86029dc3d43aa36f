"""Reads and writes Ethernet frames that carry IPv4."""

import socket
import struct

# The largest of a TAP: no datagram is fragmented, so a fault meets it once.
MTU = 65521
# Where lines have a bandwidth, packets have their usual size, on which queues and the effect of loss depend.
LINE_MTU = 1500
ETHERNET_HEADER, IP_HEADER, UDP_HEADER = 14, 20, 8
IPV4 = b"\x08\x00"


def is_ipv4(frame):
    return frame[12:14] == IPV4 and len(frame) >= ETHERNET_HEADER + IP_HEADER


def is_datagram(frame):
    return frame[23] == socket.IPPROTO_UDP


def is_multicast(frame):
    return frame[30] >> 4 == 0xE


def destination(frame):
    return socket.inet_ntoa(frame[30:34])


def payload_size(datagram):
    return len(datagram) - ETHERNET_HEADER - (datagram[14] & 0xF) * 4 - UDP_HEADER


def flip_bit(datagram, bit):
    """Also clears the UDP checksum, or the kernel would drop the datagram before a program sees it."""
    flipped = bytearray(datagram)
    start = len(datagram) - payload_size(datagram)
    flipped[start - 2 : start] = bytes(2)
    flipped[start + bit // 8] ^= 1 << bit % 8
    return flipped


def multicast_datagram(source, group, port, payload):
    """Truncates a payload that no frame holds."""
    payload = payload[: MTU - IP_HEADER - UDP_HEADER]
    udp = struct.pack("!4H", port, port, UDP_HEADER + len(payload), 0) + payload
    target = socket.inet_aton(group)
    start = struct.pack("!BBHIBB", 0x45, 0, IP_HEADER + len(udp), 0, 1, socket.IPPROTO_UDP)
    addresses = socket.inet_aton(source) + target
    checksum = -sum(struct.unpack("!9H", start + addresses)) % 0xFFFF
    ethernet = bytes([1, 0, 0x5E, target[1] & 0x7F, *target[2:], 2, 0, 0, 0, 0, 0]) + IPV4
    return ethernet + start + struct.pack("!H", checksum) + addresses + udp

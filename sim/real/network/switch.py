"""
The switch between the hosts of one network. Each line of stdin is a command in JSON, answered by a line of stdout when
it is carried out. When stdin ends, as it does when the caller dies, the hosts go with all that runs in them.
"""

import asyncio
import collections
import contextlib
import json
import os
import random
import signal
import sys
import time

import frames
from forward import open_forward
from host import GATEWAY, QUEUE_FRAMES, Host, kill_programs
from line import Line
from link import Link

CAPTURED_MAX = 256
COMMAND_BYTES_MAX = 16 << 20


class Switch:
    def __init__(self):
        self.hosts = []
        self.links = []
        self.captured = {}
        self.noise_random = random.Random()

    async def do_open(self, ip, seed, hosts, has_lines):
        self.noise_random.seed(f"{seed} noise")
        self.hosts = [Host(ip, frames.LINE_MTU if has_lines else frames.MTU, **host) for host in hosts]
        lines = collections.defaultdict(Line)
        for source, host in enumerate(self.hosts):
            self.links.append([Link(f"{seed} {source} {to}", target, lines) for to, target in enumerate(self.hosts)])
            asyncio.get_running_loop().add_reader(host.tap, self.read_frames, source)
        return [host.path() for host in self.hosts]

    async def do_apply(self, states):
        for source, row in enumerate(states):
            # What was sent before the change meets the old conditions.
            self.read_frames(source)
            for link, state in zip(self.links[source], row):
                link.state = state

    async def do_forward(self, host, port):
        return await open_forward(self.hosts[host], port)

    async def do_move(self, host, address):
        self.hosts[host].set_address(address)

    async def do_capture(self, host):
        self.read_frames(host)
        self.captured[host] = []

    async def do_replay(self, host, to):
        self.read_frames(host)
        for frame in self.captured.get(host, []):
            for target in to:
                self.hosts[target].deliver(frame)

    async def do_noise(self, to, group, port, count, size):
        for _ in range(count):
            frame = frames.multicast_datagram(GATEWAY, group, port, self.noise_random.randbytes(size))
            for target in to:
                self.hosts[target].deliver(frame)
            await asyncio.sleep(0)

    def read_frames(self, source):
        with contextlib.suppress(BlockingIOError):
            for _ in range(QUEUE_FRAMES):
                frame = os.read(self.hosts[source].tap, frames.ETHERNET_HEADER + frames.MTU)
                if frames.is_ipv4(frame):
                    self.route(source, frame)

    def route(self, source, frame):
        host = self.hosts[source]
        if not frames.is_multicast(frame):
            address = frames.destination(frame)
            for link in self.links[source]:
                if link.target.address == address:
                    link.carry(frame)
        elif frames.is_datagram(frame):
            if source in self.captured and len(self.captured[source]) < CAPTURED_MAX:
                self.captured[source].append(frame)
            for link in self.links[source]:
                if link.target is not host and link.target.segment == host.segment:
                    link.carry(frame)


async def serve(switch):
    loop = asyncio.get_running_loop()
    commands = asyncio.StreamReader(COMMAND_BYTES_MAX)
    stdin, _ = await loop.connect_read_pipe(lambda: asyncio.StreamReaderProtocol(commands), sys.stdin)
    for number in (signal.SIGTERM, signal.SIGINT, signal.SIGHUP):
        loop.add_signal_handler(number, stdin.close)
    try:
        async for line in commands:
            name, arguments = json.loads(line)
            print(json.dumps(await getattr(switch, f"do_{name}")(**arguments)), flush=True)
    finally:
        # A program that was just started may not have entered its host yet.
        time.sleep(0.05)
        while kill_programs(switch.hosts):
            time.sleep(0.01)


if sys.version_info < (3, 9):
    sys.exit("python3 is older than 3.9")
try:
    asyncio.run(serve(Switch()))
except OSError as error:
    sys.exit(str(error))

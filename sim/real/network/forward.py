"""Forwards a port of the machine's loopback into a host, past all links."""

import asyncio
import contextlib
import socket

# The event loop holds its tasks only weakly.
relays = set()


async def open_forward(host, port):
    """Returns the port on 127.0.0.1."""

    def accept(reader, writer):
        task = asyncio.create_task(relay(reader, writer, host, port))
        relays.add(task)
        task.add_done_callback(relays.remove)

    listener = socket.create_server(("127.0.0.1", 0))
    await asyncio.start_server(accept, sock=listener)
    return listener.getsockname()[1]


async def relay(reader, writer, host, port):
    with contextlib.closing(writer), contextlib.suppress(OSError), contextlib.ExitStack() as unconnected:
        inner = unconnected.enter_context(host.new_socket())
        for end in (inner, writer.get_extra_info("socket")):
            end.setsockopt(socket.IPPROTO_TCP, socket.TCP_NODELAY, 1)
        await asyncio.get_running_loop().sock_connect(inner, (host.address, port))
        unconnected.pop_all()
        inner_reader, inner_writer = await asyncio.open_connection(sock=inner)
        with contextlib.closing(inner_writer):
            await asyncio.gather(pump(reader, inner_writer), pump(inner_reader, writer))


async def pump(reader, writer):
    while data := await reader.read(1 << 16):
        writer.write(data)
        await writer.drain()
    writer.write_eof()

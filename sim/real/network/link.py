"""The link from one host to another. Its state is a LinkState of sim/world/link-conditions.ts."""

import asyncio
import random

import frames

# Further frames are dropped, as by a full queue.
DELAYED_BYTES_MAX = 4 << 20


def chance(generator, per_million):
    return per_million > 0 and generator.randrange(1_000_000) < per_million


class Link:
    def __init__(self, seed, target, lines):
        self.state = None
        self.lines = lines
        self.target = target
        self.loop = asyncio.get_running_loop()
        # Apart, so that the fate of the nth datagram does not depend on the timing of TCP.
        self.datagram_random = random.Random(f"{seed} datagrams")
        self.stream_random = random.Random(f"{seed} streams")
        self.burst_left = 0
        self.delayed_bytes = 0
        self.last_segment_due = 0

    def carry(self, frame):
        if self.state is None:
            self.target.deliver(frame)
        elif frames.is_datagram(frame):
            self._carry_datagram(frame)
        else:
            self._carry_segment(frame)

    def _carry_segment(self, frame):
        if self.state["cutsStreams"] or chance(self.stream_random, self.state["streamLossPerMillion"]):
            return
        crossed = self._cross_lines(frame)
        if crossed is None:
            return
        # Segments keep their order; timers of the same moment would not.
        due = crossed + self._delay_us(self.stream_random) / 1e6
        self.last_segment_due = max(due, self.last_segment_due + 1e-6)
        self._deliver_at(self.last_segment_due, frame)

    def _carry_datagram(self, frame):
        state, generator, size = self.state, self.datagram_random, frames.payload_size(frame)
        if state["cutsMulticast"] or self._is_lost() or (state["mtuBytes"] is not None and size > state["mtuBytes"]):
            return
        for _ in range(2 if chance(generator, state["duplicatePerMillion"]) else 1):
            delay_us = self._delay_us(generator)
            if chance(generator, state["reorderPerMillion"]):
                delay_us += generator.uniform(0, state["reorderUs"])
            is_corrupt = size > 0 and chance(generator, state["corruptPerMillion"])
            copy = frames.flip_bit(frame, generator.randrange(size * 8)) if is_corrupt else frame
            self._deliver_at(self.loop.time() + delay_us / 1e6, copy)

    def _cross_lines(self, frame):
        """When a segment has left the last line, or None if a queue drops it. The few datagrams take no room."""
        now = self.loop.time()
        crossed = [self.lines[terms["name"]].cross(terms, len(frame), now) for terms in self.state["lines"]]
        return None if None in crossed else max(crossed, default=now)

    def _is_lost(self):
        per_million = self.state["datagramLossPerMillion"]
        if per_million > 0 and self.burst_left > 0:
            self.burst_left -= 1
            return True
        if chance(self.datagram_random, per_million):
            self.burst_left = self.state["burst"]
            return True
        return False

    def _delay_us(self, generator):
        return self.state["minUs"] + generator.uniform(0, self.state["spanUs"])

    def _deliver_at(self, due, frame):
        if self.delayed_bytes == 0 and due <= self.loop.time():
            self.target.deliver(frame)
        elif self.delayed_bytes < DELAYED_BYTES_MAX:
            self.delayed_bytes += len(frame)
            self.loop.call_at(due, self._deliver_delayed, frame)

    def _deliver_delayed(self, frame):
        self.delayed_bytes -= len(frame)
        self.target.deliver(frame)

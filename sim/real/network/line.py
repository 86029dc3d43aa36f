"""One direction of a line with a bandwidth, as a Line of sim/world/link-conditions.ts. All links that name it share it."""


class Line:
    def __init__(self):
        self.free_at = 0

    def cross(self, terms, size, now):
        """Returns when a frame of this size has crossed, or None if the queue is full and drops it."""
        start = max(now, self.free_at)
        if start - now > terms["queueUs"] / 1e6:
            return None
        self.free_at = start + size / terms["bytesPerS"]
        return self.free_at

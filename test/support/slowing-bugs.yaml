# Each bug makes the product slower and breaks no promise. A bound of a scenario in the gallery has to notice it.
gossip:
  probes-are-slow:
    bug: A bolt probes a peer that it cannot reach every half minute instead of twice a second.
    in: src/core/driver/probes.ts
    replace: "wait.isUrgent ? urgentGapMs : gapMs"
    with: "wait.isUrgent ? urgentGapMs : 60 * gapMs"
  probes-never-start:
    bug: A bolt never probes a peer that it cannot reach, and leaves it to the next dial.
    in: src/core/driver/probes.ts
    replace: if (this.isBlocked(route)) return;
    with: if (true) return;

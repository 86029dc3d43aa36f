name: a cut undoes a signed version
about: Bolts that have it go on serving it, and number the next one as if it had never been. A bolt that has missed it serves the one before.
bolts: {count: 4, tier1: 5s, checkin: 10s}
settle: 3m
steps:
  - {at: 0s, do: found, on: b1}
  - {at: 1s, do: admit, bolts: [b2, b3, b4], by: b1}
  - {at: 12s, do: publish, on: b4, says: one}
  - {at: 15s, do: mark, bolt: b4, as: theft}
  - {at: 16s, fault: crash, bolt: b3, until: 60s}
  - {at: 20s, do: set-authors, on: b4, keys: [anna, bob], need: 1}
  - {at: 30s, fault: stop, bolt: b4}
  - {at: 30s, do: remove, on: b1, bolt: b4, recovery: true, cut: theft}
  - {at: 70s, do: publish-crates, on: b1, says: two, lines: [], dry_run: true}

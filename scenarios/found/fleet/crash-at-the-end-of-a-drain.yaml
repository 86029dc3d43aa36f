name: crash at the end of a drain
about: A bolt dies when the end of its drain is on disk and its profile still says that it drains. After its start no bolt may mark it as draining.
catches: crash-leaves-a-bolt-draining
seed: 1
bolts: {count: 2, tier1: 2s, tier2: 30s, checkin: 10s}
settle: 3m
steps:
  - {at: 0s, do: found, on: b1}
  - {at: 1s, do: admit, bolts: [b2], by: b1}
  - {at: 30s, do: drain, on: b1, bolt: b1, to: b2}
  - {at: 40s, fault: crash-at-write, bolt: b1, moment: after-sync, until: 45s}
  - {at: 40s1ms, do: drain-order, on: b1, bolt: b1, order: activate}

name: a replay stores a fleet again
about: While b3 is off, b2 has nothing new to store about it. A replay of b2's recording must not store it either.
rules: [BO-6, HO-6]
bolts: {count: 3, tier1: 5s, tier2: 10s, checkin: 10s}
settle: 2m
steps:
  - {at: 0s, do: found, on: b1}
  - {at: 1s, do: admit, bolts: [b2, b3], by: b1}
  - {at: 5s, do: record, bolt: b2}
  - {at: 5s, fault: restart, bolt: b2}
  - {at: 20s, fault: power-cut, bolt: b3, until: 3m}

name: pin of a thief that one bolt heard
about: A thief's pin reaches one side of a split, and the other side removes the key with a cut. The pin is undone where it is held, and the other side need not get it.
seed: 1
bolts: {count: 3, tier1: 2s, tier2: 30s, checkin: 10s}
settle: 2m
steps:
  - {at: 0s, do: found, on: b1}
  - {at: 1s, do: admit, bolts: [b2, b3], by: b1}
  - {at: 30s, do: mark, bolt: b1, as: theft}
  - {at: 31s, fault: partition, groups: [[b3], [b1, b2]], until: 50s}
  - {at: 35s, do: pin, on: b1, hostname: web1.b2.example.com, to: b1}
  - {at: 40s, fault: power-cut, bolt: b1}
  - {at: 45s, do: remove, on: b3, bolt: b1, recovery: true, cut: theft}

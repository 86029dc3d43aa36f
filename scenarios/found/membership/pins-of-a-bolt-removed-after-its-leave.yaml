name: pins of a bolt removed after its leave
about: A bolt leaves with a successor, and its key is removed later. The successor has to keep its pins, as it keeps its patterns.
catches: removal-takes-pins-from-a-successor
seed: 1
bolts: {count: 3, tier1: 2s, tier2: 30s, checkin: 10s}
settle: 2m
steps:
  - {at: 0s, do: found, on: b1}
  - {at: 1s, do: admit, bolts: [b2], by: b1}
  - {at: 20s, do: pin, on: b1, hostname: web1.b2.example.com, to: b1}
  - {at: 30s, do: leave, bolt: b1, successor: b3}
  - {at: 40s, do: admit, bolts: b3, by: b2}
  - {at: 60s, do: remove, on: b2, bolt: b1, recovery: true}
  - {at: 70s, do: list-pins, on: b2}

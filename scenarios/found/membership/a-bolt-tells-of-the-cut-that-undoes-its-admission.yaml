name: a bolt tells of the cut that undoes its admission
about: The recovery key removes the sponsor of the bolt that takes the order, while that sponsor is off.
seed: 1
bolts: {count: 3, tier1: 5s, tier2: 30m, checkin: 10s}
settle: 1m
steps:
  - {at: 100ms, do: found, on: b1}
  - {at: 1s, do: admit, bolts: b2, by: b1}
  - {at: 10s, do: pin, on: b2, hostname: one.example.com, to: b1}
  - {at: 11s, do: mark, bolt: b2, as: before}
  - {at: 12s, do: admit, bolts: b3, by: b2}
  - {at: 50s, fault: power-cut, bolt: b2}
  - {at: 1m, do: remove, on: b3, bolt: b2, cut: before, recovery: true}

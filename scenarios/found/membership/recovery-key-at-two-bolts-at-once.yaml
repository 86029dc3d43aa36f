name: recovery key at two bolts at once
about: Two bolts sign a removal with the recovery key before either has heard of the other's. That is no restored or cloned key, and raises no alarm.
seed: 1
bolts: {count: 3, tier1: 2s, tier2: 30s, checkin: 10s}
settle: 3m
steps:
  - {at: 0s, do: found, on: b1}
  - {at: 1s, do: admit, bolts: [b2, b3], by: b1}
  - {at: 30s, fault: power-cut, bolt: b3}
  - {at: 40s, do: remove, on: b1, bolt: b3, recovery: true}
  - {at: 40s, do: remove, on: b2, bolt: b3, recovery: true}

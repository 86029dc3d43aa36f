name: a bolt is removed by a successor that it never met
about: The removed bolt cannot tell this row from a forged one, so it takes itself for a member until it is stopped.
seed: 1
bolts: {count: 4}
steps:
  - {at: 100ms, do: found, on: b1}
  - {at: 1s, do: admit, bolts: [b2, b3], by: b1}
  - {at: 30s, fault: crash, bolt: b3, until: 90s}
  - {at: 40s, do: leave, bolt: b1, successor: b4}
  - {at: 50s, do: admit, bolts: b4, by: b2}
  - {at: 60s, id: out, do: remove, on: b4, bolt: b3}
  - {at: 61s, fault: stop, bolt: b1}

name: a leaver first reaches a removed bolt
about: b3 leaves while it is cut off, and has not heard that b2 was removed. b2 cannot pass the news on, so b3 dials until b1 has it.
bolts: {count: 3, tier1: 5s}
settle: 2m
steps:
  - {at: 0s, do: found, on: b1}
  - {at: 1s, do: admit, bolts: [b2, b3], by: b1}
  - {at: 30s, fault: isolate, bolts: [b3], until: 90s}
  - {at: 35s, do: remove, on: b1, bolt: b2}
  - {at: 70s, do: leave, bolt: b3}
  - {at: 85s, fault: isolate, bolts: [b1], until: 3m}
expect:
  - {finally: {members: [b1]}}

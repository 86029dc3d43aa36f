name: a freeze by a short name
about: The short name db1 freezes db1.b1.example.com, at a bolt that does not serve it, and leaves db10 alone. It also ends the freeze.
bolts: {count: 2, tier1: 5s, checkin: 10s}
steps:
  - {at: 0s, do: found, on: b1}
  - {at: 1s, do: admit, bolts: [b2], by: b1}
  - {at: 2s, do: publish, on: b1, says: one}
  - {at: 10s, do: enroll, on: b1, hostname: db1.b1.example.com}
  - {at: 10s, do: enroll, on: b1, hostname: db10.b1.example.com}
  - {at: 60s, do: freeze, on: b2, pattern: db1}
  - {at: 70s, do: publish, on: b1, says: two}
  - {at: 120s, do: unfreeze, on: b2, pattern: db1}
expect:
  - {at: 110s, expect: {envoy: db1.b1.example.com, applied: one}}
  - {at: 110s, expect: {envoy: db10.b1.example.com, applied: two}}
  - finally: {envoy: db1.b1.example.com, applied: two}
settle: 60s

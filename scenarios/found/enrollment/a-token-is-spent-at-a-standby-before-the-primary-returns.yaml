name: a token is spent at a standby before the primary returns
about: It stays spent at the primary.
settle: 90s
bolts: {count: 2, tier1: 5s, checkin: 10s, each: {b1: {standalone: true, peers: {standby: b2, sync: one}}, b2: {standalone: true}}}
allow_refusals: true
steps:
  - {at: 0s, do: found, on: b1}
  - {at: 1s, do: admit, bolts: b2, by: b1}
  - {at: 10s, do: make-token, on: b1, as: t1, hostnames: "*.b1.example.com"}
  - {at: 30s, fault: power-cut, bolt: b1, until: 100s}
  - {at: 60s, do: promote, on: b2}
  - {at: 70s, do: enroll-with, enrollment_token: t1, hostname: x.b1.example.com, via: b2}
  - {at: 130s, do: return, on: b2, bolt: b1}
  - {at: 140s, do: rebalance, on: b2}
  - {at: 180s, do: enroll-with, enrollment_token: t1, hostname: y.b1.example.com}
expect:
  - finally: {on: b1, serves: 1}

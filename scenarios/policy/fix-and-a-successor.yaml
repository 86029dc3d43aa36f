name: a fix, and the successor of the dead bolt
about: >-
  A fenced bolt with versions that nobody has seen starts again, and leaves the spanner to a successor. The rollback
  that was ordered in its absence stays live, also at the successor.
rules: [PO-101]
bolts:
  count: 3
  also: [heir]
  tier1: 5s
  checkin: 10s
  each: {heir: {patterns: ["*.b3.example.com"]}}
steps:
  - {at: 0s, do: found, on: b1}
  - {at: 1s, do: admit, bolts: [b2, b3], by: b1}
  - {at: 20s, do: publish, on: b1, says: first}
  - {at: 25s, do: enroll, on: b3, envoys: 4, hostname: "web{n}.b3.example.com"}
  - {at: 40s, do: publish, on: b1, says: faulty}
  - {at: 50s, fault: partition, groups: [[b1, b2], [b3]], until: 100s}
  - {at: 60s, do: publish, on: b3, says: second}
  - {at: 61s, do: publish, on: b3, says: third}
  - {at: 62s, do: publish, on: b3, says: fourth}
  - {at: 63s, do: publish, on: b3, says: fifth}
  - {at: 90s, fault: power-cut, bolt: b3, until: 300s}
  - {at: 110s, do: takeover, on: b1, bolt: b3}
  - {at: 111s, do: rollback, on: b2, version: 1}
  - {at: 340s, do: leave, bolt: b3, successor: heir}
  - {at: 350s, do: invite, on: b1, as: any, ttl: 1h}
  - {at: 355s, do: join, bolt: heir, via: b1, with: any}
  - {at: 390s, do: rebalance, on: b1}
expect:
  - {finally: {on: heir, serves: 4}}
  - {finally: {on: heir, gives: first}}
  - {finally: {on: heir, rivals: 4}}
  - {finally: {envoy: web1.b3.example.com, applied: first}}
  - {finally: {that: one policy everywhere}}
settle: 90s

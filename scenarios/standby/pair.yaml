name: a pair, and its primary dies
about: >-
  The primary loses power and the standby is promoted. It serves all machines and lets new ones in. After return and
  rebalance they are at the primary, and the copy has caught up.
rules: [SB-2, SB-14]
settle: 90s
bolts:
  count: 2
  tier1: 5s
  checkin: 10s
  each:
    b1: {patterns: "*.example.com", peers: {standby: b2}}
    b2: {patterns: []}
steps:
  - {at: 1s, do: found, on: b1}
  - {at: 2s, do: admit, bolts: b2, by: b1}
  - {at: 10s, do: enroll, on: b1, envoys: 40, hostname: "web{n}.b1.example.com"}
  - {at: 50s, do: promote, on: b2, id: early}
  - {at: 60s, fault: power-cut, bolt: b1, until: 150s}
  - {at: 70s, do: promote, on: b2, id: dead}
  - {at: 110s, do: enroll, on: b2, envoys: 5, hostname: "new{n}.example.com"}
  - {at: 180s, do: return, on: b2, bolt: b1}
  - {at: 190s, do: rebalance, on: b2}
expect:
  - {at: 105s, expect: {on: b2, serves: 40}}
  - {at: 149s, expect: {on: b2, serves: 45}}
  - {finally: {answer: early, is: [NOT_DEAD]}}
  - {finally: {answer: dead, is: [promoted]}}
  - {finally: {on: b1, serves: 45}}
  - {finally: {on: b2, copy_of: b1, is: current}}

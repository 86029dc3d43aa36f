name: a clone begins a drain and is shut down
about: >-
  The bolts that heard of its hand-overs count two machines as moving, which the original serves. The target
  passes the word on when a stream opens, here after the restart of b2.
bolts: {count: 5, tier1: 5s, tier2: 1m, checkin: 10s, each: {}}
settle: 15m
steps:
  - {at: 100ms, do: found, on: b1}
  - {at: 1s, do: admit, bolts: [b2, b3, b4, b5], by: b1}
  - {at: 34s, do: enroll, on: b5, envoys: 2, hostname: "web{n}.b5.example.com"}
  - {at: 1m8s, fault: partition, groups: [[b3], [b5]], until: 2m30s}
  - {at: 1m14s, fault: clone, bolt: b5, as: twin}
  - {at: 1m14s, fault: partition, groups: [[twin], [b1, b2, b4, b5]], until: 2m5s}
  - {at: 2m2s, do: drain, on: twin, bolt: b5, to: b3}
  - {at: 2m4s, fault: power-cut, bolt: twin}
  - {at: 2m6s, fault: restart, bolt: b2}
  - {at: 2m39s, do: repair, activate: false}
expect:
  - {at: 6m, expect: {on: b1, check: fleet, is: warning}}
  - {at: 17m, expect: {on: b1, check: fleet, is: ok}}
  - {at: 17m, expect: {on: b4, check: fleet, is: ok}}

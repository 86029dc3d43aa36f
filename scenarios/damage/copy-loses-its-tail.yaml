name: a standby's copy loses its tail
about: While the primary is off, the standby says that its copy lacks writes. The primary then sends them again.
settle: 2m
bolts:
  count: 2
  tier1: 5s
  checkin: 10s
  each:
    b1: {peers: {standby: b2}}
steps:
  - {at: 0s, do: found, on: b1}
  - {at: 1s, do: admit, bolts: b2, by: b1}
  - {at: 8s, do: enroll, on: b1, envoys: 2, hostname: "web{n}.b1.example.com"}
  - {at: 25s, do: publish, on: b1, says: one}
  - {at: 29s, fault: crash, bolt: b1, until: 45s}
  - {at: 30s, fault: copy-lose-tail, bolt: b2, last: 10s}
expect:
  - {at: 40s, expect: {on: b2, check: copy of b1, is: failed}}
  - {finally: {on: b2, check: copy of b1, is: ok}}
  - {finally: {on: b2, copy_of: b1, is: current}}

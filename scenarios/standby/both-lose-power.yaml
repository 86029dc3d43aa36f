name: two that stand by for each other lose power
about: >-
  Each waits for the other before it serves. Copies are open before the bolts start, so both come up.
rules: [SB-7]
settle: 90s
bolts:
  count: 2
  tier1: 5s
  checkin: 10s
  each:
    b1: {peers: {standby: b2, sync: one}}
    b2: {peers: {standby: b1, sync: one}}
steps:
  - {at: 1s, do: found, on: b1}
  - {at: 2s, do: admit, bolts: b2, by: b1}
  - {at: 10s, do: enroll, on: b1, envoys: 4, hostname: "web{n}.b1.example.com"}
  - {at: 40s, fault: power-cut, bolt: b1, until: 50s}
  - {at: 40s, fault: power-cut, bolt: b2, until: 50s}
expect:
  - {within: 15s after heal, expect: {that: every envoy served}}
  - {finally: {on: b1, copy_of: b2, is: current}}
  - {finally: {on: b2, copy_of: b1, is: current}}

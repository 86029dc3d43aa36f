name: a primary loses its disk, and the copy has rotted
about: >-
  The standby has nothing to give back, so the primary starts empty. It no longer knows its standby, so the operator
  sets sync to none before it joins again.
settle: 3m
bolts:
  count: 2
  tier1: 5s
  checkin: 10s
  each:
    b1: {peers: {standby: b2, sync: one}}
steps:
  - {at: 0s, do: found, on: b1}
  - {at: 1s, do: admit, bolts: b2, by: b1}
  - {at: 8s, do: enroll, on: b1, envoys: 2, hostname: "web{n}.b1.example.com"}
  - {at: 20s, fault: copy-rot, bolt: b2}
  - {at: 21s, fault: lose-disk, bolt: b1, until: 25s}
  - {at: 22s, fault: restart, bolt: b2}
  - {at: 40s, fault: restart, bolt: b1}
  - {at: 60s, do: repair}
  - {at: 80s, do: repair}
expect:
  - {at: 55s, expect: {on: b1, check: database, is: failed}}
  - {finally: {on: b2, copy_of: b1, is: current}}
  - {finally: {that: every envoy served}}

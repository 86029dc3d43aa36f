name: no room for the copy
about: >-
  A write waits for the standby, and later ones are refused, until the operator gives up sync. The journal overflows
  meanwhile, so the copy is seeded anew once there is room.
rules: [SB-6, SB-8, SB-11]
settle: 90s
bolts:
  count: 2
  tier1: 5s
  checkin: 10s
  each:
    b1: {peers: {standby: b2, sync: one, journal: 2KiB}}
steps:
  - {at: 1s, do: found, on: b1}
  - {at: 2s, do: admit, bolts: b2, by: b1}
  - {at: 10s, do: enroll, on: b1, envoys: 4, hostname: "web{n}.b1.example.com"}
  - {at: 30s, fault: copy-full, bolt: b2, until: 90s}
  - {at: 31s, do: publish, on: b1, says: first, id: begun}
  - {at: 40s, do: publish, on: b1, says: second, id: later}
  - {at: 50s, do: set-sync, bolt: b1, sync: none}
expect:
  - {at: 49s, expect: {on: b1, gives: none}}
  - {at: 49s, expect: {answer: later, is: [STANDBY_AWAITED]}}
  - {at: 52s, expect: {answer: begun, is: [published]}}
  - {at: 89s, expect: {on: b2, copy_of: b1, is: behind}}
  - {finally: {on: b2, copy_of: b1, is: current}}

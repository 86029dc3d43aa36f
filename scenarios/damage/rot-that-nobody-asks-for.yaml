name: rot that nobody asks for
about: >-
  The regular reading finds the damage within ten minutes. The operator sets the database aside, and the bolt joins
  again with its key and gets its machines back.
settle: 2m
bolts: {count: 3, tier1: 5s, checkin: 10s}
steps:
  - {at: 0s, do: found, on: b1}
  - {at: 1s, do: admit, bolts: [b2, b3], by: b1}
  - {at: 8s, do: enroll, on: b2, envoys: 2, hostname: "web{n}.b2.example.com"}
  - {at: 2m, fault: disk-rot, bolt: b2}
  - {at: 14m, do: repair}
  - {at: 14m10s, do: repair}
  - {at: 15m, do: repair}
expect:
  - {at: 5m, expect: {on: b2, check: database, is: ok}}
  - {at: 13m, expect: {on: b2, check: database, is: failed}}
  - {finally: {on: b2, check: database, is: ok}}
  - {finally: {that: every envoy served}}

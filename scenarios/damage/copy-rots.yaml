name: a standby's copy rots
about: Both servers show it before a takeover needs the copy, and a new seed mends it.
settle: 2m
bolts:
  count: 2
  tier1: 5s
  checkin: 10s
  each:
    b1: {peers: {standby: b2}}
allow_refusals: true
steps:
  - {at: 0s, do: found, on: b1}
  - {at: 1s, do: admit, bolts: b2, by: b1}
  - {at: 8s, do: enroll, on: b1, envoys: 2, hostname: "web{n}.b1.example.com"}
  - {at: 20s, fault: copy-rot, bolt: b2}
  - {at: 22s, do: check-database, on: b2}
  - {at: 35s, do: reseed, on: b1}
  - {at: 45s, do: check-database, on: b2, id: again}
expect:
  - {at: 30s, expect: {on: b2, check: copy of b1, is: failed}}
  - {at: 30s, expect: {on: b1, check: disk of b2, is: failed}}
  - {finally: {answer: again, is: [sound]}}
  - {finally: {on: b2, copy_of: b1, is: current}}

name: a copy that has what its primary lacks
about: >-
  The primary starts from a backup while its standby is off, and writes on. The copy is kept as it is until an
  operator orders a new seed.
rules: [SB-3, SB-10]
settle: 90s
bolts:
  count: 2
  tier1: 5s
  checkin: 10s
  each:
    b1: {peers: {standby: b2}}
steps:
  - {at: 1s, do: found, on: b1}
  - {at: 2s, do: admit, bolts: b2, by: b1}
  - {at: 10s, do: enroll, on: b1, envoys: 4, hostname: "web{n}.b1.example.com"}
  - {at: 20s, fault: keep-image, bolt: b1, as: backup}
  - {at: 30s, do: publish, on: b1, says: first}
  - {at: 50s, fault: power-cut, bolt: b2, until: 80s}
  - {at: 55s, fault: old-image, bolt: b1, image: backup}
  - {at: 70s, do: publish, on: b1, says: second}
  - {at: 130s, do: reseed, on: b1}
expect:
  - {at: 129s, expect: {on: b2, copy_of: b1, is: diverged}}
  - {at: 129s, expect: {on: b2, check: copy of b1, is: failed}}
  - {at: 200s, expect: {on: b2, check: copy of b1, is: ok}}
  - {finally: {on: b2, copy_of: b1, is: current}}

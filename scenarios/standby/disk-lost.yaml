name: a standalone primary loses its disk
about: >-
  A machine is taken out just before the disk dies. It stays out at the promoted standby. The primary starts with its
  key alone, and takes its database back from the copy.
rules: [SB-7, SB-16]
settle: 90s
bolts:
  count: 2
  tier1: 5s
  checkin: 10s
  each:
    b1: {standalone: true, peers: {standby: b2, sync: one}}
    b2: {standalone: true}
steps:
  - {at: 1s, do: found, on: b1}
  - {at: 2s, do: admit, bolts: b2, by: b1}
  - {at: 10s, do: enroll, on: b1, envoys: 4, hostname: "web{n}.b1.example.com"}
  - {at: 20s, do: publish, on: b1, says: first}
  - {at: 40s, do: take-out, on: b1, envoy: web1.b1.example.com, id: out}
  - {at: 40100ms, fault: lose-disk, bolt: b1, until: 100s}
  - {at: 50s, do: promote, on: b2}
  - {at: 130s, do: return, on: b2, bolt: b1}
  - {at: 140s, do: rebalance, on: b2}
expect:
  - {at: 41s, expect: {answer: out, is: [taken-out]}}
  - {at: 99s, expect: {on: b2, serves: 3}}
  - {never: {envoy: web1.b1.example.com, served_by: b2}}
  - {finally: {on: b1, serves: 3}}
  - {finally: {on: b1, gives: first}}
  - {finally: {on: b2, copy_of: b1, is: current}}

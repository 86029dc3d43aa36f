name: a distant pair of two releases
about: Publishes, a seed and taking the database back work across a long line, whichever of the two is upgraded.
rules: [RL-3, SB-39]
settle: 2m
network: {between: 100ms, bandwidth: 4Mbit/s}
bolts:
  count: 2
  tier1: 5s
  checkin: 10s
  release: 0.7.0
  each:
    b1: {segment: europe, peers: {standby: b2, sync: one}}
    b2: {segment: asia}
steps:
  - {at: 0s, do: found, on: b1}
  - {at: 1s, do: admit, bolts: b2, by: b1}
  - {at: 20s, do: enroll, on: b1, envoys: 3, hostname: "web{n}.b1.example.com"}
  - {at: 30s, do: upgrade, bolts: b1}
  - {at: 60s, id: new, do: publish, on: b1, says: one, files: {size: 2kB, count: 150}}
  - {at: 120s, id: unchanged, do: publish, on: b1, says: two, files: {size: 2kB, count: 150}}
  - {at: 130s, do: reseed, on: b1}
  - {at: 170s, fault: lose-disk, bolt: b1, until: 175s}
  - {at: 260s, do: upgrade, bolts: b2}
  - {at: 280s, do: downgrade, bolts: b1}
  - {at: 310s, id: old, do: publish, on: b1, says: three}
  - {at: 320s, do: reseed, on: b1}
  - {at: 360s, fault: lose-disk, bolt: b1, until: 365s}
expect:
  - {at: 119s, expect: {answer: new, is: [published]}}
  - {at: 125s, expect: {answer: unchanged, is: [published]}}
  - {at: 169s, expect: {on: b2, copy_of: b1, is: current}}
  - {at: 259s, expect: {on: b1, gives: two}}
  - {at: 319s, expect: {answer: old, is: [published]}}
  - {finally: {on: b1, gives: three}}
  - {finally: {on: b2, copy_of: b1, is: current}}

name: a pair is upgraded, the standby first
about: >-
  An upgraded standby keeps the copy of a primary of the last release. Then it goes back while the primary is upgraded,
  and takes over from the copy that both releases have written.
rules: [RL-3, RL-4]
bolts:
  count: 2
  tier1: 5s
  checkin: 10s
  release: 0.7.0
  each:
    b1: {peers: {standby: b2, sync: one}}
steps:
  - {at: 0s, do: found, on: b1}
  - {at: 1s, do: admit, bolts: b2, by: b1}
  - {at: 20s, do: enroll, on: b1, envoys: 3, hostname: "web{n}.b1.example.com"}
  - {at: 30s, do: upgrade, bolts: b2}
  - {at: 50s, do: publish, on: b1, says: one}
  - {at: 70s, do: upgrade, bolts: b1}
  - {at: 90s, do: downgrade, bolts: b2}
  - {at: 110s, do: publish, on: b1, says: two}
  - {at: 140s, fault: power-cut, bolt: b1}
  - {at: 170s, id: promotion, do: promote, on: b2}
expect:
  - {at: 65s, expect: {on: b2, copy_of: b1, is: current}}
  - {at: 135s, expect: {on: b2, copy_of: b1, is: current}}
  - {finally: {answer: promotion, is: [promoted]}}
  - {finally: {on: b2, serves: 3}}
settle: 4m

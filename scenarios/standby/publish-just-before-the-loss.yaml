name: the disk dies right after a publish
about: >-
  The primary stores a publish and loses its disk before the slow standby has fetched the policy. The standby reads it
  from the copy.
rules: [SB-38]
settle: 60s
bolts:
  count: 2
  tier1: 5s
  each:
    b1: {peers: {standby: b2, sync: one}}
steps:
  - {at: 1s, do: found, on: b1}
  - {at: 2s, do: admit, bolts: b2, by: b1}
  - {at: 10s, do: publish, on: b1, says: first}
  - {at: 19s, fault: disk-slow, bolt: b2, by: 1s, until: 25s}
  - {at: 20s, do: publish, on: b1, says: second}
  - {at: 21500ms, fault: lose-disk, bolt: b1, until: 50s}
  - {at: 35s, do: promote, on: b2}
  - {at: 70s, do: return, on: b2, bolt: b1}
expect:
  - {at: 22s, expect: {on: b2, gives: first}}
  - {at: 35s, expect: {on: b2, gives: second}}
  - {finally: {on: b1, gives: second}}

name: full disk seen by others
about: Peers mark a bolt whose disk is full, until it has begun anew.
bolts: {count: 3, tier1: 5s}
steps:
  - {at: 0s, do: found, on: b1}
  - {at: 1s, do: admit, bolts: [b2, b3], by: b1}
  - {at: 60s, fault: disk-full, bolt: b2, until: 120s}
  - {at: 61s, do: publish, on: b1, says: second}
expect:
  - {at: 80s, expect: {on: b1, sees: b2, marked: [disk failed]}}
  - {finally: {on: b1, sees: b2, not: [disk failed]}}
  - {finally: {on: b2, gives: second}}
settle: 2m

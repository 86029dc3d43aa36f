name: the only publisher that all accept has a replaced list
about: A bolt accepts no other's versions, and so misses a new list of authors. The repair begins a list anew there.
bolts: {count: 2, tier1: 5s, checkin: 5s, each: {b2: {accept: [b2]}}}
settle: 30s
steps:
  - {at: 100ms, do: found, on: b1}
  - {at: 1s, do: admit, bolts: [b2], by: b1}
  - {at: 20s, do: set-authors, on: b2, keys: [anna, bob], need: 1}
  - {at: 30s, do: set-authors, on: b1, keys: [anna, carol], need: 1}
expect:
  - {at: 50s, expect: {noted: authors-changed}}
exercise: [repair, publish]

name: the only publisher that all accept has no list
about: A bolt accepts no other's versions, and so never learns that authors are on. The repair begins a list there.
bolts: {count: 2, tier1: 5s, checkin: 5s, each: {b2: {accept: [b2]}}}
settle: 30s
steps:
  - {at: 100ms, do: found, on: b1}
  - {at: 1s, do: admit, bolts: b2, by: b1}
  - {at: 20s, do: set-authors, on: b1, keys: [anna, carol], need: 1}
expect:
  - {at: 40s, expect: {on: b2, gives: none}}
exercise: [repair, publish]

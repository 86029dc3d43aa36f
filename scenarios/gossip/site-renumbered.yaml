name: site renumbered
about: All servers get new addresses at once, twice; the second time only one of them is heard. Nobody is told where to look.
bolts: {count: 3, tier1: 5s}
steps:
  - {at: 0s, do: found, on: b1}
  - {at: 1s, do: admit, bolts: [b2, b3], by: b1}
  - {at: 60s, fault: move, bolts: [b1, b2, b3]}
  - {at: 100s, fault: multicast-cut, from: [b2, b3], until: 200s}
  - {at: 101s, fault: move, bolts: [b1, b2, b3]}
expect:
  - {at: 75s, expect: {that: every link is up}}
  - {at: 190s, expect: {that: every link is up}}
settle: 1m

name: old hints replayed
about: >-
  A listener records the hints of a bolt while the site is renumbered, and plays them back at the next renumbering. Only
  that bolt is heard, and the others still find it.
rules: [GS-25, GS-122]
bolts: {count: 3, tier1: 5s}
steps:
  - {at: 0s, do: found, on: b1}
  - {at: 1s, do: admit, bolts: [b2, b3], by: b1}
  - {at: 50s, fault: multicast-cut, from: [b2, b3], until: 200s}
  - {at: 55s, fault: capture, bolt: b1}
  - {at: 60s, fault: move, bolts: [b1, b2, b3]}
  - {at: 120s, fault: stream-cut, until: 150s}
  - {at: 121s, fault: move, bolts: [b1, b2, b3]}
  - {at: 122s, fault: replay, bolt: b1, to: [b2, b3]}
  - {at: 149s, fault: replay, bolt: b1, to: [b2, b3]}
expect:
  - {at: 110s, expect: {that: every link is up}}
  - {at: 190s, expect: {that: every link is up}}
settle: 1m

name: a distant peer is given up later
about: A bolt loses power behind a slow link. Its peer waits ten seconds for it, and shows the link until then.
bolts: {count: 2, tier1: 5s}
settle: 1m
steps:
  - {at: 0s, do: found, on: b1}
  - {at: 1s, do: admit, bolts: b2, by: b1}
  - {at: 20s, fault: delay, by: 800ms, until: 50s}
  - {at: 33s, fault: power-cut, bolt: b2, until: 50s}
expect:
  - {at: 42500ms, expect: {on: b1, sees: b2, not: [link down]}}
  - {at: 45s, expect: {on: b1, sees: b2, marked: [link down]}}

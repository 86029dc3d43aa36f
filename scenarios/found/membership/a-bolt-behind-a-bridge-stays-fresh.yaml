name: a bolt behind a bridge stays fresh
about: Only b2 hears b1. Once the others have found that out, they go on asking b2, and none of them shows b1 as stale.
rules: [GS-121]
catches: relay-is-drawn-anew
bolts: {count: 5, tier1: 5s}
settle: 15m
steps:
  - {at: 0s, do: found, on: b1}
  - {at: 1s, do: admit, bolts: [b2, b3, b4, b5], by: b1}
  - {at: 1m, fault: bridge, groups: [[b1], [b3, b4, b5]], by: b2}
expect:
  - {always: {that: everyone sees everyone fresh}, from: 8m}

name: two halves and a bridge
about: Two halves reach each other only through one bolt. It relays rows and beacons, so both halves stay fresh and equal.
bolts: {count: 5, patterns: "*.{name}.example.com", tier1: 5s}
steps:
  - {at: 0s, do: found, on: b1}
  - {at: 1s, do: admit, bolts: [b2, b3, b4, b5], by: b1}
  - {at: 90s, fault: bridge, groups: [[b1, b2], [b4, b5]], by: b3, until: 300s}
  - {at: 120s, do: claim, bolt: b1, patterns: ["*.one.example.com"]}
expect:
  - {at: 200s, expect: {on: b5, owner_of: a.one.example.com, is: b1}}
  - {at: 290s, expect: {on: b5, sees: b1, not: [stale]}}
  - {always: {that: everyone sees everyone fresh}, from: 200s}
  - {within: 60s after heal, expect: {that: every link is up}}

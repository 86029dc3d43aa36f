name: two founders with one spanner_id
about: Two operators found a spanner of the same name. The ids look alike, the GENESIS rows differ; both sides say so and nothing merges.
bolts: {count: 4, patterns: "*.{name}.example.com", tier1: 5s}
steps:
  - {at: 0s, do: found, on: b1}
  - {at: 0s, do: found, on: b3}
  - {at: 1s, do: admit, bolts: [b2], by: b1}
  - {at: 1s, do: admit, bolts: [b4], by: b3}
expect:
  - {finally: {on: b1, foreign: true}}
  - {finally: {on: b4, foreign: true}}
  - {finally: {on: b1, sees: b2, not: [stale]}}
  - {finally: {on: b3, sees: b4, not: [stale]}}
settle: 90s

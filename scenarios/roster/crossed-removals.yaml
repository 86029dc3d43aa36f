name: crossed removals
about: On two sides of a split two bolts remove each other. The elder's REMOVE counts, the younger's does not, and everyone agrees.
rules: [VI-6]
bolts: {count: 4, patterns: "*.{name}.example.com", tier1: 5s}
allow_refusals: true
steps:
  - {at: 0s, do: found, on: b1}
  - {at: 1s, do: admit, bolts: [b2, b3, b4], by: b1}
  - {at: 60s, fault: partition, groups: [[b1, b2], [b3, b4]], until: 120s}
  - {at: 70s, do: remove, on: b2, bolt: b3}
  - {at: 70s, do: remove, on: b3, bolt: b2, id: younger}
expect:
  - {finally: {bolt: b3, is: removed}}
  - {finally: {bolt: b2, is: member}}
  - {within: 60s after heal, expect: {members: [b1, b2, b4]}}

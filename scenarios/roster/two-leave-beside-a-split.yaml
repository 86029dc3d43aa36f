name: two leave beside a split
about: Two bolts that reach only each other leave at the same moment. Neither takes the word of the other, so both dial on until the member that stays has their rows.
rules: [GS-21]
bolts: {count: 3, patterns: "*.{name}.example.com", tier1: 5s}
steps:
  - {at: 0s, do: found, on: b1}
  - {at: 1s, do: admit, bolts: [b2, b3], by: b1}
  - {at: 60s, fault: isolate, bolts: [b1], until: 180s}
  - {at: 120s, do: leave, bolt: b2}
  - {at: 120s, do: leave, bolt: b3}
expect:
  - {finally: {members: [b1]}}
settle: 60s

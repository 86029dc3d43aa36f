name: key-bound invite redeemed on both sides
about: An invite bound to one key survives any split without coordination. The joiner asks on both sides; both sides admit the same key, and after the split there is still one member.
rules: [AD-2, VI-3]
bolts: {count: 4, also: [newcomer], patterns: "*.{name}.example.com", tier1: 5s}
steps:
  - {at: 0s, do: found, on: b1}
  - {at: 1s, do: admit, bolts: [b2, b3, b4], by: b1}
  - {at: 40s, do: invite, on: b1, as: bound, ttl: 1h, for: newcomer}
  - {at: 60s, fault: partition, groups: [[b1, b2], [b3, b4]], until: 120s}
  # The newcomer would carry its admission across, so it reaches one side at a time, and forgets the first.
  - {at: 60s, fault: partition, groups: [[b1, b2], [newcomer]], until: 79s}
  - {at: 75s, fault: partition, groups: [[b3, b4], [newcomer]], until: 120s}
  - {at: 69s, fault: crash-at-write, bolt: newcomer, moment: before-write, row: admit, until: 76s}
  - {at: 70s, do: join, bolt: newcomer, via: b3, with: bound}
  - {at: 80s, do: join, bolt: newcomer, via: b2, with: bound, id: second}
expect:
  - {at: 78s, expect: {on: b3, members: [b1, b2, b3, b4, newcomer]}}
  - {at: 78s, expect: {on: b2, members: [b1, b2, b3, b4]}}
  - {finally: {answer: second, is: [joined]}}
  - {finally: {token: bound, admits: [newcomer]}}
  - {within: 60s after heal, expect: {that: all rosters equal}}
  - {finally: {members: [b1, b2, b3, b4, newcomer]}}

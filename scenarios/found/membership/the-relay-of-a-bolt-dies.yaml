name: the relay of a bolt dies
about: Only b2 and b3 hear b1. When b2 dies, the bolts that used to ask it for news of b1 find b3, and stay with that.
rules: [GS-121]
catches: dead-relay-is-kept
bolts: {count: 7, tier1: 5s}
settle: 15m
steps:
  - {at: 0s, do: found, on: b1}
  - {at: 1s, do: admit, bolts: all, by: b1}
  - {at: 1m, fault: one-way, from: b1, to: [b4, b5, b6, b7]}
  - {at: 1m, fault: one-way, from: [b4, b5, b6, b7], to: b1}
  - {at: 4m, fault: crash, bolt: b2}
expect:
  - {never: {on: b4, sees: b1, marked: [stale]}, from: 9m}
  - {never: {on: b5, sees: b1, marked: [stale]}, from: 9m}
  - {never: {on: b6, sees: b1, marked: [stale]}, from: 9m}
  - {never: {on: b7, sees: b1, marked: [stale]}, from: 9m}

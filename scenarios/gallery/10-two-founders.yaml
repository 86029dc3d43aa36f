name: two founders
about: >-
  During a split, each half founds a spanner of the
  same name (after pathosDev/actor-ts#1176). Watch the
  two rosters stay apart after the heal: the bolts
  hear the strangers, and never merge with them.
bolts: {count: 4, tier1: 5s}
steps:
  - {at: 0s, fault: partition, groups: [[b1, b2], [b3, b4]], until: 30s}
  - {at: 2s, do: found, on: b1}
  - {at: 8s, do: admit, bolts: b2, by: b1}
  # A spanner is known by its first row, not by its name.
  - {at: 14s, do: found, on: b3}
  - {at: 20s, do: admit, bolts: b4, by: b3}
expect:
  - {within: 15s after heal, expect: {on: b1, foreign: true}}
  - {finally: {on: b1, members: [b1, b2]}}
  - {finally: {on: b3, members: [b3, b4]}}
settle: 30s

name: a founder with a policy joins another spanner
about: Both have a version 1. That of the joining server stays behind with its former spanner, so there is no conflict.
bolts: {count: 2, tier1: 5s, checkin: 10s}
settle: 3m
steps:
  - {at: 1s, do: found, on: b1}
  - {at: 1s, do: found, on: b2}
  - {at: 10s, do: publish, on: b1, says: of the first}
  - {at: 20s, do: publish, on: b2, says: of the second}
  - {at: 30s, do: admit, bolts: b2, by: b1}

name: the older of two overlapping claims wins
about: Each side of a split admits a bolt, and both claim db-1-prod.example.org. It belongs to the one that was admitted first.
rules: [VI-15]
bolts:
  count: 2
  tier1: 5s
  also: [east, west]
  each:
    east: {patterns: ["db-*.example.org"]}
    west: {patterns: ["*-prod.example.org"]}
steps:
  - {at: 0s, do: found, on: b1}
  - {at: 1s, do: admit, bolts: b2, by: b1}
  - {at: 30s, fault: partition, groups: [[b1, east], [b2, west]], until: 90s}
  - {at: 40s, do: admit, bolts: east, by: b1}
  - {at: 45s, do: publish, on: b2, says: one row more on this side}
  - {at: 50s, do: admit, bolts: west, by: b2}
settle: 2m
expect:
  - {finally: {on: b2, owner_of: db-1-prod.example.org, is: east}}

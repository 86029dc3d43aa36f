name: overlapping patterns admitted on two sides
about: Each side of a split admits a bolt, and their patterns overlap. Afterwards the older claim wins everywhere alike, and status shows the contest.
bolts:
  count: 4
  patterns: "*.{name}.example.com"
  tier1: 5s
  also: [east, west]
  each:
    east: {patterns: ["db-*.example.org"]}
    west: {patterns: ["*-prod.example.org"]}
steps:
  - {at: 0s, do: found, on: b1}
  - {at: 1s, do: admit, bolts: [b2, b3, b4], by: b1}
  - {at: 60s, fault: partition, groups: [[b1, b2, east], [b3, b4, west]], until: 150s}
  - {at: 70s, do: admit, bolts: [east], by: b2}
  - {at: 80s, do: admit, bolts: [west], by: b3}
expect:
  - {at: 140s, expect: {on: b1, contested: false}}
  - {within: 60s after heal, expect: {that: all rosters equal}}
  - {finally: {on: b1, contested: true}}
  - {finally: {on: b4, contested: true}}
  - {finally: {members: [b1, b2, b3, b4, east, west]}}

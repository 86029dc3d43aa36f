name: admitted by a bolt that was removed meanwhile
about: Servers that came in behind a split learn that their sponsor was removed, and join anew.
rules: [GS-15]
bolts: {count: 5, tier1: 5s}
steps:
  - {at: 0s, do: found, on: b1}
  - {at: 2s, do: admit, bolts: [b2, b3], by: b1}
  - {at: 30s, fault: partition, groups: [[b1, b2], [b3, b4, b5]], until: 100s}
  - {at: 60s, do: admit, bolts: b4, by: b3}
  - {at: 65s, do: admit, bolts: b5, by: b4}
  # The removal names this row, which the other side never gets.
  - {at: 70s, do: invite, on: b1, as: again, for: b4}
  - {at: 75s, do: remove, on: b1, bolt: b3}
  - {at: 90s, fault: power-cut, bolt: b3}
  - {at: 200s, do: join, bolt: b4, with: again}
expect:
  - {at: 190s, expect: {bolt: b4, is: orphaned}}
  - {at: 190s, expect: {bolt: b5, is: orphaned}}
  - {at: 260s, expect: {bolt: b4, is: member}}
  - {finally: {on: b1, sees: b4, not: [stale, link down]}}
settle: 3m

name: an orphan with a slow clock joins again in the exercise
about: It is no member when the operator sets the clocks, so its own is set once the repair has brought it back.
bolts: {count: 4, tier1: 5s, each: {b4: {drift: -10000}}}
settle: 10m
steps:
  - {at: 100ms, do: found, on: b1}
  - {at: 1s, do: admit, bolts: [b2, b3], by: b1}
  - {at: 19s, do: pin, on: b3, hostname: db.example.org, to: b3}
  - {at: 20s, do: mark, bolt: b3, as: before}
  - {at: 21s, do: admit, bolts: [b4], by: b3}
  - {at: 30s, do: remove, on: b2, bolt: b3, cut: before, recovery: true}
expect:
  - {at: 60s, expect: {bolt: b4, is: orphaned}}
exercise: [repair, doctor]

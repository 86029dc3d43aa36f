name: a new recovery key cuts off a leave
about: The founder leaves, and the next oldest bolt replaces the recovery key. The new key removes the founder with a cut before its leave. That leave is what made the replacement valid, so it still reaches the bolts that join later, also one of the last release.
rules: [RO-15]
bolts: {count: 5, tier1: 5s, each: {b5: {release: 0.7.0}}}
steps:
  - {at: 100ms, do: found, on: b1}
  - {at: 1s, do: admit, bolts: [b2, b3], by: b1}
  - {at: 20s, do: mark, bolt: b1, as: before}
  # These rows outrank the leave, so that no later row descends from it.
  - {at: 30s, fault: isolate, bolts: b2, until: 60s}
  - {at: 35s, do: pin, on: b2, hostname: one.example.org, to: b2}
  - {at: 36s, do: pin, on: b2, hostname: two.example.org, to: b2}
  - {at: 40s, do: leave, bolt: b1}
  - {at: 90s, do: replace-recovery, on: b2}
  - {at: 100s, do: remove, on: b2, bolt: b1, cut: before, recovery: true}
  - {at: 101s, do: admit, bolts: b4, by: b2}
  - {at: 2m, do: admit, bolts: b5, by: b2}
expect:
  - {finally: {members: [b2, b3, b4, b5]}}
  - {finally: {that: all rosters equal}}

name: a vector that is ahead of the copy
about: A list from all bolts gives a vector that no copy has reached yet. Asked at that vector, a bolt has to call the other.
seed: 31826
bolts: {count: 2, tier1: 5s, tier2: 1m, checkin: 20s, each: {}}
settle: 3m30s
allow_refusals: true
steps:
  - {at: 100ms, do: found, on: b1}
  - {at: 1s, do: admit, bolts: [b2], by: b1}
  - {at: 31s, do: enroll, on: b2, envoys: 3, hostname: "web{n}.b2.example.com"}
  - {at: 1m11s653ms, do: publish, on: b1, says: at 1m11s653ms}
  - {at: 1m39s53ms, do: set-authors, on: b1, keys: [anna-2, bob, carol, dan], need: 2}
  - {at: 2m3s634ms, do: compare-answers, on: b1, source: fanout}
  - {at: 2m39s, do: repair, activate: true}
  - {at: 2m54s, do: repair, activate: true}
  - {at: 3m9s, do: repair, activate: true}

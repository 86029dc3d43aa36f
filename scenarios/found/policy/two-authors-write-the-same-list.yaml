name: two authors write the same list
about: It is one list, so the second release under it is the later one.
seed: 49
network: {between: 40ms..150ms}
bolts: {count: 4, tier1: 5s, tier2: 1m, checkin: 10s, each: {b2: {segment: far}}}
settle: 2m50s
steps:
  - {at: 100ms, do: found, on: b1}
  - {at: 1s, do: admit, bolts: [b2, b3, b4], by: b1}
  - {at: 45s, do: set-authors, on: b4, keys: [anna, anna-2, bob, dan], need: 2}
  - {at: 1m22s103ms, do: set-authors, on: b2, keys: [anna, anna-2, carol, dan], need: 1, old: enough, new: enough, dry_run: first}
  - {at: 1m23s51ms, do: set-authors, on: b4, keys: [anna, anna-2, carol, dan], need: 1, old: enough, new: enough, dry_run: first}
  - {at: 2m13s, do: repair, activate: false}
  - {at: 2m28s, do: repair, activate: false}
  - {at: 2m43s, do: repair, activate: false}

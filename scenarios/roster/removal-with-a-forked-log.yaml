name: removal with a forked log
about: A stolen key forks a bolt's log behind a split. The elder removes the key knowing one branch; what only the other branch says is undone where it was heard and never pulled elsewhere, and both sides agree.
rules: [VI-5, RO-14]
bolts: {count: 3, patterns: "*.{name}.example.com", tier1: 5s}
steps:
  - {at: 0s, do: found, on: b1}
  - {at: 1s, do: admit, bolts: [b2, b3], by: b1}
  - {at: 30s, fault: keep-image, bolt: b3, as: stolen}
  - {at: 40s, fault: partition, groups: [[b1, b3], [b2]], until: 150s}
  - {at: 50s, do: claim, bolt: b3, patterns: ["*.b3.example.com", "*.real.example.com"]}
  - {at: 60s, fault: thief, bolt: b3, image: stolen, as: crook}
  - {at: 60s, fault: partition, groups: [[b1, b3], [b2, crook]], until: 150s}
  - {at: 70s, do: claim, bolt: crook, patterns: ["*.b3.example.com", "*.loot.example.com"]}
  - {at: 100s, do: remove, on: b1, bolt: b3}
expect:
  - {finally: {on: b2, alarm: fork}}
  - {never: {on: b1, undone: true}}
  - {finally: {on: b2, undone: true}}
  - {finally: {members: [b1, b2]}}
  - {finally: {that: all rosters equal}}

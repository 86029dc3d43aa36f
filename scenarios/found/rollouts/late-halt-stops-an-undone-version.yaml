name: a late halt stops an undone version
about: After a cut, one side of a partition halts the rollout and the other finishes it. The halt wins.
catches: undone-version-ignores-late-halt

bolts: {count: 3, tier1: 5s, tier2: 1m, checkin: 5s}
settle: 2m30s
steps:
  - {at: 100ms, do: found, on: b1}
  - {at: 1s, do: admit, bolts: [b2, b3], by: b1}
  - {at: 30s, do: enroll, on: [b1, b2], envoys: 3, hostname: "web{n}.{name}.example.com"}
  - {at: 36s, do: publish-crates, on: b1, says: first, lines: [{match: "*", port: 8001, crates: [web]}]}
  - {at: 37s, do: set-authors, on: b1, keys: [anna, bob], need: 1}
  - {at: 39s, do: pin, on: b3, hostname: kept.example.org, to: b1}
  - {at: 40s, do: mark, bolt: b3, as: before}
  - {at: 55s, do: publish-crates, on: b3, says: second, lines: [{match: "*", port: 8002, crates: [web]}], plan: {waves: [{match: [web1.b1.example.com]}, rest], bake: 20s}}
  - {at: 65s, fault: stop, bolt: b3}
  - {at: 66s, do: remove, on: b1, bolt: b3, recovery: true, cut: before}
  - {at: 68s, fault: partition, groups: [[b1], [b2]], until: 200s}
  - {at: 70s, do: rollout-halt, on: b2}
  - {at: 90s, do: rollout-skip, on: b1, bolt: b2, despite: BOLT_CUT_OFF}
  - {at: 230s, do: enroll, on: b1, envoys: 3, hostname: "new{n}.b1.example.com"}
  - {at: 5m, do: publish-crates, on: b1, says: third, lines: [{match: "*", port: 8003, crates: [web]}]}
expect:
  - {at: 280s, expect: {on: b1, rollout: halted}}
  - {at: 280s, expect: {on: b2, rollout: halted}}
  - {at: 280s, expect: {version: second, at_most: 3}}

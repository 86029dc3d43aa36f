name: an undone version is finished once
about: A cut undoes a signed version during its rollout. The bolts go on serving it, and write no second finish.
catches: undone-version-is-finished-for-ever

bolts: {count: 3, tier1: 5s, tier2: 1m, checkin: 5s}
settle: 2m30s
steps:
  - {at: 100ms, do: found, on: b1}
  - {at: 1s, do: admit, bolts: [b2, b3], by: b1}
  - {at: 30s, do: enroll, on: b1, envoys: 3, hostname: "web{n}.b1.example.com"}
  - {at: 36s, do: publish-crates, on: b1, says: first, lines: [{match: "*", port: 8001, crates: [web]}]}
  - {at: 37s, do: set-authors, on: b1, keys: [anna, bob], need: 1}
  - {at: 39s, do: pin, on: b3, hostname: kept.example.org, to: b1}
  - {at: 40s, do: mark, bolt: b3, as: before}
  - {at: 55s, do: publish-crates, on: b3, says: second, lines: [{match: "*", port: 8002, crates: [web]}], plan: {waves: [{canaries: 1}, rest], bake: 20s}}
  - {at: 65s, fault: stop, bolt: b3}
  - {at: 66s, do: remove, on: b1, bolt: b3, recovery: true, cut: before}
  - {at: 4m, do: publish-crates, on: b1, says: third, lines: [{match: "*", port: 8003, crates: [web]}]}

name: a signed rollout is aborted whose base shares its number
about: Both sides of a split have published a version 3. The abort names the base by its row.
catches: base-has-no-row
bolts: {count: 2, tier1: 5s, checkin: 10s}
settle: 2m
steps:
  - {at: 0s, do: found, on: b1}
  - {at: 1s, do: admit, bolts: [b2], by: b1}
  - {at: 5s, do: enroll, on: b1, envoys: 3, hostname: "web{n}.b1.example.com"}
  - {at: 10s, do: publish, on: b1, says: one}
  - {at: 20s, do: set-authors, on: b1, keys: [anna, carol], need: 1}
  - {at: 40s, fault: partition, groups: [[b1], [b2]], until: 60s}
  - {at: 45s, do: publish-crates, on: b1, says: left, lines: [{match: "*", crates: [web], port: 8001}]}
  - {at: 50s, do: publish-crates, on: b2, says: right, lines: [{match: "*", crates: [web], port: 8002}]}
  - {at: 2m, do: publish-crates, on: b1, says: staged, lines: [{match: "*", crates: [web], port: 8003}], plan: {waves: [{canaries: 1}, rest], bake: 30m}}
  - {at: 150s, do: rollout-abort, on: b1}
expect:
  - {at: 149s, expect: {on: b1, rollout: running}}
  - {at: 3m, expect: {on: b1, rollout: aborted}}

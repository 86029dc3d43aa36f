name: a version in waves is lost before its rollout begins
about: >-
  No bolt serves version 2, so none rolls it out. The check of the policy fails until the version is replaced.
bolts: {count: 2, tier1: 5s, checkin: 10s}
settle: 5m
steps:
  - {at: 100ms, do: found, on: b1}
  - {at: 1s, do: admit, bolts: [b2], by: b1}
  - {at: 30s, do: enroll, on: b1, envoys: 3, hostname: "web{n}.b1.example.com"}
  - {at: 40s, do: publish-crates, on: b2, says: old, lines: [{match: "*", crates: [base, assets]}]}
  - {at: 60s, fault: keep-image, bolt: b2, as: before}
  - {at: 63s, fault: delay, by: 2s..2001ms, from: b2, until: 95s}
  - {at: 73s, do: publish-crates, on: b2, says: lost, lines: [{match: "*", crates: [base, assets]}], plan: {waves: [{match: [web1.*]}, rest], bake: 1m}}
  - {at: 83500ms, fault: old-image, bolt: b2, image: before}
  - {at: 140s, do: rollout-status, on: b1}
  - {at: 150s, do: rollback, on: b1, version: 1}
  - {at: 170s, do: rollout-status, on: b1}
expect:
  - {at: 145s, expect: {on: b1, check: policy, is: failed}}
  - {at: 180s, expect: {on: b1, check: policy, is: ok}}

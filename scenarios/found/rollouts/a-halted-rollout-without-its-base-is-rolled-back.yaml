name: a halted rollout without its base is rolled back
about: >-
  Version 2, the base, is lost, so the abort is refused. The rollback that the status advises instead ends the halt.
bolts: {count: 2, tier1: 5s, checkin: 10s}
settle: 5m
steps:
  - {at: 100ms, do: found, on: b1}
  - {at: 1s, do: admit, bolts: [b2], by: b1}
  - {at: 30s, do: enroll, on: b1, envoys: 3, hostname: "web{n}.b1.example.com"}
  - {at: 40s, do: publish-crates, on: b2, says: old, lines: [{match: "*", crates: [base, assets]}]}
  - {at: 60s, fault: keep-image, bolt: b2, as: before}
  - {at: 63s, fault: delay, by: 2s..2001ms, from: b2, until: 85s}
  - {at: 73s, do: publish-crates, on: b2, says: lost, lines: [{match: "*", crates: [base, assets]}]}
  - {at: 79500ms, fault: old-image, bolt: b2, image: before}
  - {at: 110s, do: publish-crates, on: b1, says: new, lines: [{match: "*", crates: [base, assets]}], edition: 2, plan: {waves: [{match: [web1.*]}, rest], bake: 1m}}
  - {at: 140s, do: rollout-halt, on: b1}
  - {at: 145s, do: rollout-abort, on: b1, id: abort}
  - {at: 150s, do: rollback, on: b1, version: 1}
expect:
  - {at: 148s, expect: {answer: abort, is: [VERSION_GONE]}}
  - {at: 148s, expect: {on: b1, rollout: halted}}
  - {at: 180s, expect: {on: b1, rollout: aborted}}
  - {at: 180s, expect: {on: b1, check: policy, is: ok}}

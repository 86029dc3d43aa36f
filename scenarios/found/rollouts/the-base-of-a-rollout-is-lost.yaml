name: the base of a rollout is lost before a machine enrolls
about: >-
  Version 2 is lost, and version 3 goes in waves from it. A new machine gets no policy until its wave, and an abort is
  refused. The check of the policy warns until the rollout has finished.
bolts: {count: 2, tier1: 5s, checkin: 10s}
settle: 5m
allow_refusals: true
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
  - {at: 120s, do: enroll, on: b1, envoys: 1, hostname: "new{n}.b1.example.com"}
  - {at: 150s, do: rollout-status, on: b1}
  - {at: 155s, do: rollout-abort, on: b1}
expect:
  - {at: 150s, expect: {on: b1, check: policy, is: warning}}
  - {at: 400s, expect: {on: b1, rollout: finished}}
  - {at: 400s, expect: {on: b1, check: policy, is: ok}}

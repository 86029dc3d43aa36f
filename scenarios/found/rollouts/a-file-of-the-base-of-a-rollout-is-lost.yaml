name: a file of the base of a rollout is lost
about: >-
  No bolt has the files of version 1 while version 2 goes in waves. A new machine fails until its wave, and an abort is
  refused. The check of the policy warns until the rollout has finished.
bolts: {count: 2, tier1: 5s, checkin: 10s}
settle: 5m
allow_refusals: true
steps:
  - {at: 100ms, do: found, on: b1}
  - {at: 1s, do: admit, bolts: [b2], by: b1}
  - {at: 30s, do: enroll, on: b1, envoys: 3, hostname: "web{n}.b1.example.com"}
  - {at: 40s, do: publish-crates, on: b2, says: old, lines: [{match: "*", crates: [base, assets]}]}
  - {at: 60s, do: lose-files, bolt: b1}
  - {at: 60s, do: lose-files, bolt: b2}
  - {at: 73s, do: publish-crates, on: b1, says: new, lines: [{match: "*", crates: [base, assets]}], edition: 2, plan: {waves: [{match: [web1.*]}, rest], bake: 1m}}
  - {at: 90s, do: enroll, on: b1, envoys: 1, hostname: "new{n}.b1.example.com"}
  - {at: 125s, do: rollout-abort, on: b1}
expect:
  - {at: 120s, expect: {on: b1, check: policy, is: warning}}
  - {at: 380s, expect: {on: b1, rollout: finished}}
  - {at: 380s, expect: {on: b1, check: policy, is: ok}}

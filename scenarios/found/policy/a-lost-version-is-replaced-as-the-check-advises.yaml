name: a lost version is replaced as the check advises
about: >-
  A plain publish is refused, because it would undo the lost version. One with --force ends the failure.
bolts: {count: 2, tier1: 5s, checkin: 10s}
settle: 2m
allow_refusals: true
steps:
  - {at: 100ms, do: found, on: b1}
  - {at: 1s, do: admit, bolts: [b2], by: b1}
  - {at: 30s, do: enroll, on: b1, envoys: 3, hostname: "web{n}.b1.example.com"}
  - {at: 40s, do: publish-crates, on: b1, says: old, lines: [{match: "*", crates: [base, assets]}], stacks: checked}
  - {at: 60s, fault: keep-image, bolt: b2, as: before}
  - {at: 63s, fault: delay, by: 2s..2001ms, from: b2, until: 85s}
  - {at: 73s, do: publish-crates, on: b2, says: lost, lines: [{match: "*", crates: [base, assets]}]}
  - {at: 79500ms, fault: old-image, bolt: b2, image: before}
  - {at: 130s, do: publish-crates, on: b1, says: old, lines: [{match: "*", crates: [base, assets]}], stacks: checked}
  - {at: 160s, do: publish-crates, on: b1, says: old, lines: [{match: "*", crates: [base, assets]}], stacks: forced}
expect:
  - {at: 150s, expect: {on: b1, check: policy, is: failed}}
  - {at: 180s, expect: {on: b1, check: policy, is: ok}}

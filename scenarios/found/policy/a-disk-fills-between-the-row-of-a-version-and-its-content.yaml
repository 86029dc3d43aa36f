name: a disk fills between the row of a version and its content
about: >-
  The bolt knows of version 2 and cannot store it, so it serves version 1. The check of the policy fails until the disk
  has room again.
bolts: {count: 2, tier1: 5s, checkin: 10s}
settle: 2m
steps:
  - {at: 100ms, do: found, on: b1}
  - {at: 1s, do: admit, bolts: [b2], by: b1}
  - {at: 30s, do: enroll, on: b1, envoys: 3, hostname: "web{n}.b1.example.com"}
  - {at: 40s, do: publish-crates, on: b2, says: old, lines: [{match: "*", crates: [base, assets]}]}
  - {at: 63s, fault: delay, by: 2s..2001ms, from: b2, until: 85s}
  - {at: 73s, do: publish-crates, on: b2, says: new, lines: [{match: "*", crates: [base, assets]}]}
  - {at: 79500ms, fault: disk-full, bolt: b1, until: 180s}
expect:
  - {at: 170s, expect: {on: b1, check: policy, is: failed}}
  - {at: 230s, expect: {on: b1, check: policy, is: ok}}

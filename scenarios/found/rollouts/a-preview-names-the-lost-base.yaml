name: a preview names the lost base
about: >-
  Version 2 is lost, and b1 serves version 1. The rollout of version 3 has the base 2, so it takes every machine for
  changed, also db1, which version 3 leaves as version 1 had it. Its preview says the same.
bolts: {count: 2, tier1: 5s, checkin: 10s}
settle: 5m
steps:
  - {at: 100ms, do: found, on: b1}
  - {at: 1s, do: admit, bolts: [b2], by: b1}
  - {at: 30s, do: enroll, on: b1, envoys: 2, hostname: "web{n}.b1.example.com"}
  - {at: 30s, do: enroll, on: b1, envoys: 1, hostname: "db{n}.b1.example.com"}
  - {at: 40s, do: publish-crates, on: b2, says: old, lines: [{match: "db*", crates: [base]}, {match: "*", crates: [base, assets]}]}
  - {at: 60s, fault: keep-image, bolt: b2, as: before}
  - {at: 63s, fault: delay, by: 2s..2001ms, from: b2, until: 85s}
  - {at: 73s, do: publish-crates, on: b2, says: old, lines: [{match: "db*", crates: [base]}, {match: "*", crates: [base, assets]}], edition: 3}
  - {at: 79500ms, fault: old-image, bolt: b2, image: before}
  - {at: 200s, do: publish-crates, on: b1, says: old, lines: [{match: "db*", crates: [base]}, {match: "*", crates: [base, assets]}], edition: 2, plan: {waves: [{canaries: 1}, rest], bake: 1m}}
  - {at: 230s, do: rollout-status, on: b1}
  - {at: 490s, do: rollout-status, on: b1}
expect:
  - {at: 490s, expect: {on: b1, rollout: finished}}

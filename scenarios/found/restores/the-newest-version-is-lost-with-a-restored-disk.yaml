name: the newest version is lost with a restored disk
about: >-
  The row of version 2 has spread, and its content has not. Both bolts serve version 1 and say that version 2 is missing,
  until somebody publishes again.
bolts: {count: 2, tier1: 5s, checkin: 10s}
settle: 2m
steps:
  - {at: 100ms, do: found, on: b1}
  - {at: 1s, do: admit, bolts: [b2], by: b1}
  - {at: 30s, do: enroll, on: b1, envoys: 1, hostname: "web{n}.b1.example.com"}
  - {at: 40s, do: publish, on: b2, says: old}
  - {at: 60s, fault: keep-image, bolt: b2, as: before}
  - {at: 63s, fault: delay, by: 1500ms..2s, from: b2, until: 85s}
  - {at: 73s, do: publish, on: b2, says: lost}
  - {at: 75500ms, fault: old-image, bolt: b2, image: before}
  - {at: 160s, do: publish, on: b1, says: old}
expect:
  - {at: 150s, expect: {on: b1, check: policy, is: failed}}
  - {at: 150s, expect: {on: b2, check: policy, is: failed}}
  - {at: 180s, expect: {on: b1, check: policy, is: ok}}
  - {at: 180s, expect: {on: b2, check: policy, is: ok}}

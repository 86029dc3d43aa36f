name: an author from an old backup
about: >-
  A bolt's disk is put back to before half of its envoys came. Its agents bring their placements back, and all copies
  follow its new life, whose versions begin anew.
rules: [FT-7, PL-6]
bolts: {count: 3, tier1: 5s, checkin: 10s}
steps:
  - {at: 0s, do: found, on: b1}
  - {at: 2s, do: admit, bolts: [b2, b3], by: b1}
  - {at: 30s, do: enroll, on: b1, envoys: 20, hostname: "web{n}.b2.example.com"}
  - {at: 80s, fault: keep-image, bolt: b2, as: early}
  - {at: 90s, do: enroll, on: b1, envoys: 20, hostname: "app{n}.b2.example.com"}
  - {at: 150s, fault: old-image, bolt: b2, image: early}
  - {at: 300s, do: compare-answers, on: b3, id: again}
expect:
  - {at: 149s, expect: {on: b3, holds_of: b2, envoys: 40}}
  - finally: {on: b3, holds_of: b2, envoys: 40}
  - finally: {answer: again, is: [equal]}
  - finally: {that: every envoy served}
  - never: {noted: fleet-rollback}

name: a bolt put back
about: >-
  A bolt's disk is put back to before half of its envoys came and one of them left. Its peers tell which fleet it had:
  until it knows that fleet again it serves nobody, the name of an envoy that is off at the time is not given to another
  machine, and the one that left is not counted twice.
rules: [PL-21, EN-4]
bolts: {count: 3, tier1: 5s, checkin: 30s}
steps:
  - {at: 0s, do: found, on: b1}
  - {at: 2s, do: admit, bolts: [b2, b3], by: b1}
  - {at: 30s, do: enroll, on: b1, envoys: 20, hostname: "web{n}.b2.example.com"}
  - {at: 80s, fault: keep-image, bolt: b2, as: early}
  - {at: 90s, do: enroll, on: b1, envoys: 20, hostname: "app{n}.b2.example.com"}
  - {at: 95s, do: reassign, on: b1, envoy: web1.b2.example.com, from: b2, to: b3}
  - {at: 140s, fault: agent-crash, envoys: "app1.b2.example.com", until: 300s}
  - {at: 150s, fault: old-image, bolt: b2, image: early}
  - {at: 152s, do: enroll, on: b1, hostname: "app1.b2.example.com"}
expect:
  - {at: 149s, expect: {on: b3, holds_of: b2, envoys: 39}}
  - {at: 200s, expect: {on: b2, serves: 38}}
  - {at: 290s, expect: {envoy: app1.b2.example.com, refused: [IDENTITY_CONFLICT]}}
  - finally: {on: b2, serves: 39}
  - finally: {on: b3, holds_of: b2, envoys: 39}
  - finally: {on: b3, serves: 1}
  - never: {noted: fleet-rollback}

name: a bolt put back after a drain
about: >-
  A bolt hands all its envoys over, and then its disk is put back to before. It takes them for its own again until it sees that
  another tells of them; then it asks, is shown the agents' receipts, and every sum is right again.
rules: [PL-18]
bolts: {count: 3, tier1: 5s, checkin: 10s, license_mode: aggregate, nodes: 100}
steps:
  - {at: 0s, do: found, on: b1}
  - {at: 1s, do: admit, bolts: [b2, b3], by: b1}
  - {at: 20s, do: enroll, on: b1, envoys: 20, hostname: "a{n}.b1.example.com"}
  - {at: 90s, fault: keep-image, bolt: b1, as: before}
  - {at: 100s, do: drain, on: b1, bolt: b1, to: b2}
  - {at: 200s, do: drain-order, on: b1, bolt: b1, order: activate}
  - {at: 250s, fault: old-image, bolt: b1, image: before}
expect:
  - {at: 250010ms, expect: {on: b1, serves: 20}}
  - finally: {on: b1, serves: 0}
  - finally: {on: b2, serves: 20}
  - finally: {on: b3, counted: 20}
  - finally: {that: every envoy served}
settle: 5m

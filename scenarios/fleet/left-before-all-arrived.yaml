name: left before all had arrived
about: >-
  A bolt hands its envoys over and leaves while two machines are off. One comes back while the old server still runs, the other when it
  has been switched off: neither has heard where it belongs, and the others adopt both without an order.
rules: [PL-10, PL-26]
bolts: {count: 3, tier1: 5s, checkin: 10s, license_mode: aggregate, nodes: 100}
steps:
  - {at: 0s, do: found, on: b1}
  - {at: 1s, do: admit, bolts: [b2, b3], by: b1}
  - {at: 30s, do: enroll, on: b3, envoys: 5, hostname: "web{n}.b3.example.com"}
  - {at: 60s, fault: agent-crash, envoys: web1.b3.example.com, until: 150s}
  - {at: 60s, fault: agent-crash, envoys: web2.b3.example.com, until: 300s}
  - {at: 70s, do: drain, on: b3, bolt: b3}
  - {at: 120s, do: leave, bolt: b3, id: leave}
  - {at: 250s, fault: stop, bolt: b3}
expect:
  - {finally: {answer: leave, is: [left]}}
  - {at: 249s, expect: {on: b1, counted: 5}}
  - {finally: {that: every envoy served}}
settle: 3m

name: moved away from a server never reached
about: A firewall keeps new machines from their owner. One is reassigned, one pinned and rebalanced, one drained.
bolts: {count: 3, tier1: 5s, checkin: 30s}
steps:
  - {at: 0s, do: found, on: b1}
  - {at: 1s, do: admit, bolts: [b2, b3], by: b1}
  - {at: 20s, fault: bridge, groups: [[b2], [b3]], by: b1, until: 600s}
  - {at: 30s, do: enroll, on: b1, envoys: 3, hostname: "web{n}.b2.example.com", beside: b3}
  - {at: 120s, do: reassign, on: b1, envoy: web1.b2.example.com, from: b2, to: b1}
  - {at: 120s, do: pin, on: b1, hostname: web2.b2.example.com, to: b1}
  - {at: 130s, do: rebalance, on: b1}
  - {at: 300s, do: drain, on: b1, bolt: b2, to: b1}
expect:
  - {at: 110s, expect: {on: b2, serves: 0}}
  - {at: 290s, expect: {on: b1, serves: 2}}
  - {at: 500s, expect: {on: b1, serves: 3}}
settle: 3m

name: a move breaks off
about: The target has promised, and its answer is lost. A promise alone gives no row, so the machine stays listed at its bolt.
bolts: {count: 2, tier1: 5s, checkin: 5s}
settle: 1m
allow_refusals: true
steps:
  - {at: 0s, do: found, on: b1}
  - {at: 1s, do: admit, bolts: [b2], by: b1}
  - {at: 10s, do: enroll, on: b1, envoys: 1, hostname: "web{n}.b1.example.com"}
  - {at: 30s, do: reassign, on: b1, envoy: web1.b1.example.com, from: b1, to: b2}
  - {at: 30s1ms, fault: one-way, from: b2, to: b1, until: 80s}
  - {at: 70s, do: read-envoys, on: b2}
expect:
  - {at: 70s, expect: {on: b2, counts: {envoys: 0}}}

name: drained before a new machine came for the first time
about: A machine is off while its owner is drained and leaves for good. Then it comes back.
settle: 20m
bolts: {count: 3, tier1: 5s}
steps:
  - {at: 0s, do: found, on: b1}
  - {at: 1s, do: admit, bolts: [b2, b3], by: b1}
  - {at: 60s, do: enroll, on: b2, envoys: 2, hostname: "web{n}.b2.example.com"}
  - {at: 5m, fault: agent-crash, envoys: web1.b2.example.com, until: 30m}
  - {at: 6m, do: drain, on: b1, bolt: b2, to: b1}
  - {at: 10m, do: leave, bolt: b2}
expect:
  - {at: 50m, expect: {envoy: web1.b2.example.com, served_by: b1}}

name: handed over and back while off
about: The operator takes a move back before the machine has heard of it.
bolts: {count: 3, tier1: 5s, checkin: 30s}
steps:
  - {at: 0s, do: found, on: b1}
  - {at: 1s, do: admit, bolts: [b2, b3], by: b1}
  - {at: 20s, do: enroll, on: b2, envoys: 2, hostname: "web{n}.b2.example.com"}
  - {at: 90s, fault: agent-crash, envoys: web1.b2.example.com, until: 300s}
  - {at: 120s, do: reassign, on: b1, envoy: web1.b2.example.com, from: b2, to: b3}
  - {at: 130s, do: reassign, on: b1, envoy: web1.b2.example.com, from: b3, to: b2}
  - {at: 140s, fault: stop, bolt: b3, until: 500s}
expect:
  - {at: 400s, expect: {on: b2, serves: 2}}
settle: 3m

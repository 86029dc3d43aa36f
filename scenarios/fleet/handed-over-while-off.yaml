name: a machine was off while it was handed over, and its old server is off when it is back
about: b2 is drained for maintenance and switched off. A machine that was off during the drain comes back.
settle: 10m
bolts: {count: 3, tier1: 30s}
steps:
  - {at: 0s, do: found, on: b1}
  - {at: 1s, do: admit, bolts: [b2, b3], by: b1}
  - {at: 30s, do: enroll, on: b2, envoys: 3, hostname: "web{n}.b2.example.com"}
  - {at: 10m, fault: agent-crash, envoys: web1.b2.example.com, until: 30m}
  - {at: 12m, do: drain, on: b1, bolt: b2, to: b1}
  - {at: 20m, fault: stop, bolt: b2, until: 3h}
expect:
  - {at: 19m, expect: {envoy: web2.b2.example.com, served_by: b1}}
  - {at: 50m, expect: {envoy: web1.b2.example.com, served_by: b1}}
  - {at: 2h50m, expect: {envoy: web1.b2.example.com, served_by: b1}}

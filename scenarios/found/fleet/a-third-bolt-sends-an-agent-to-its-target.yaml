name: a third bolt sends an agent to its target
about: The machine was off when b3 joined and got it. Its first bolt is off, and b2 has restarted, so it has only its copies.
catches: only-the-target-redirects
bolts: {count: 3, tier1: 5s, checkin: 10s}
settle: 2m
steps:
  - {at: 0s, do: found, on: b1}
  - {at: 1s, do: admit, bolts: [b2], by: b1}
  - {at: 10s, do: enroll, on: b1, hostname: web1.b1.example.com}
  - {at: 30s, fault: agent-crash, envoys: "web1.*", until: 100s}
  - {at: 35s, do: admit, bolts: [b3], by: b1}
  - {at: 50s, do: reassign, on: b1, envoy: web1.b1.example.com, from: b1, to: b3}
  - {at: 60s, fault: stop, bolt: b1, until: 300s}
  - {at: 70s, fault: restart, bolt: b2}
expect:
  - {at: 280s, expect: {envoy: web1.b1.example.com, served_by: b3}}

name: two orders for one upgrade
about: An order under a wrong hostname arrives just after a right one has begun the upgrade, and is told of that one.
seed: 32277
network: {latency: 1ms..20ms}
bolts: {count: 4, tier1: 5s, tier2: 1m, checkin: 10s, each: {}}
settle: 2m50s
allow_refusals: true
steps:
  - {at: 100ms, do: found, on: b1}
  - {at: 1s, do: admit, bolts: [b2, b3, b4], by: b1}
  - {at: 30s, do: enroll, on: b1, envoys: 3, hostname: "web{n}.b1.example.com", dry_run: first}
  - {at: 31s, do: enroll, on: b2, envoys: 1, hostname: "web{n}.b2.example.com"}
  - {at: 45s, do: install-servers, bolts: [b1, b2, b3, b4], version: 0.9.1}
  - {at: 50s, do: install-agents, envoys: "*", version: 0.2.0}
  - {at: 1m, do: upgrade, on: b3, envoys: "*", named: web1.b4.example.com, signed: rightly, dry_run: first}
  - {at: 1m6ms, do: upgrade, on: b2, envoys: web1.b2.example.com, signed: by too few}
  - {at: 5m10s, do: repair, activate: true}
  - {at: 5m25s, do: repair, activate: true}
  - {at: 5m40s, do: repair, activate: true}

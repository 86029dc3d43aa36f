name: a silent machine is back with a tolerated trouble
about: The halt for its silence ends.
seed: 127006237
catches: silence-never-lapses
bolts: {count: 2, tier1: 30s, tier2: 60s, checkin: 5s, each: {b1: {tier2: 7s, stale_after: 180s}}, tiny: [envoy-page, exchanges]}
settle: 5m50s
allow_refusals: true
steps:
  - {at: 100ms, do: found, on: b1}
  - {at: 1s, do: admit, bolts: [b2], by: b1}
  - {at: 30s, do: enroll, on: b1, envoys: 3, hostname: "web{n}.b1.example.com", dry_run: first}
  - {at: 58s197ms, do: publish-crates, on: b1, says: ports, lines: [{match: web1.b1.example.com, port: 8001, crates: [web]}, {match: web1.b2.example.com, port: 8000, crates: [web]}, {match: "*", port: 8001, crates: [web]}], edition: 1, plan: {waves: [{share: 10%}, {match: [web2.*]}, rest], bake: 15s, tolerate: 50%}, dry_run: first}
  - {at: 1m32s303ms, fault: move, bolts: b1}
  - {at: 1m32s337ms, fault: partition, groups: [[b2], [b1]], until: 4m35s}
  - {at: 1m48s798ms, do: hold, on: b2, envoy: web3.b1.example.com, for: 2m, dry_run: first}
  - {at: 1m52s798ms, do: edit, envoys: web3.b1.example.com}
  - {at: 1m56s798ms, fault: agent-crash, envoys: web3.b1.example.com, until: 2m22s224ms}
  - {at: 2m46s743ms, do: vigo-hold, envoys: web3.b1.example.com, for: 2m}
  - {at: 2m48s243ms, do: edit, envoys: web3.b1.example.com}
  - {at: 2m49s743ms, fault: agent-crash, envoys: web3.b1.example.com, until: 3m1s737ms}
  - {at: 7m40s, do: repair, activate: false}
  - {at: 7m55s, do: repair, activate: false}
  - {at: 8m10s, do: repair, activate: false}

name: a machine arrives at a bolt that was downgraded meanwhile
about: The machine is switched off between its hand-over and its arrival.

seed: 119006521
network: {latency: 10ms..60ms}
bolts: {count: 3, tier1: 5s, tier2: 1m, checkin: 10s}
settle: 2m50s
allow_refusals: true
steps:
  - {at: 100ms, do: found, on: b1}
  - {at: 1s, do: admit, bolts: [b2, b3], by: b1}
  - {at: 30s, do: enroll, on: b1, envoys: 2, hostname: "web{n}.b1.example.com"}
  - {at: 36s, do: publish-crates, on: b3, says: ports, lines: [{match: web2.b3.example.com, port: 8001, crates: [web]}, {match: web1.b1.example.com, port: 8001, crates: [web]}, {match: "*", port: 8001, crates: [web]}], edition: 1, leave_behind: true, dry_run: first}
  - {at: 58s718ms, do: publish-crates, on: b3, says: ports, lines: [{match: web2.b3.example.com, port: 8001, crates: [web]}, {match: web1.b1.example.com, port: 8001, crates: [web]}, {match: "*", port: 8001, crates: [web]}], edition: 2, plan: {waves: [{match: ["*.b3.example.com"]}, rest], bake: 16s}, leave_behind: true, dry_run: first}
  - {at: 2m39s678ms, do: reassign, on: b1, envoy: web1.b1.example.com, from: b1, to: b2, dry_run: first}
  - {at: 2m39s736ms, fault: agent-crash, envoys: "*", until: 3m23s192ms}
  - {at: 3m26s57ms, do: downgrade, bolts: b2}
  - {at: 6m23s, do: repair, activate: true}
  - {at: 6m38s, do: repair, activate: true}
  - {at: 6m53s, do: repair, activate: true}
expect:
  - {finally: {envoy: web1.b1.example.com, served_by: b2}}
  - {finally: {version: 2, envoy: web1.b1.example.com}}

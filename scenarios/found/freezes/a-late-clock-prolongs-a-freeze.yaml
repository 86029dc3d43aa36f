name: a late clock prolongs a freeze
about: The freeze has ended at all bolts but that of the canary.
seed: 107001917
bolts: {count: 5, tier1: 5s, tier2: 1m, checkin: 10s, each: {b4: {clock: -600000ms}}}
settle: 2m50s
allow_refusals: true
steps:
  - {at: 100ms, do: found, on: b1}
  - {at: 1s, do: admit, bolts: [b2, b3, b4, b5], by: b1}
  - {at: 33s, do: enroll, on: b4, envoys: 1, hostname: "web{n}.b4.example.com"}
  - {at: 1m, do: freeze, on: b2, pattern: web1.*, for: 40s, dry_run: first}
  - {at: 3m21s850ms, do: publish-crates, on: b5, says: ports, lines: [{match: web2.b3.example.com, port: 8002, crates: [web]}, {match: web2.b2.example.com, port: 8001, crates: [web]}, {match: web1.b1.example.com, port: 8002, crates: [web]}, {match: "*", port: 8003, crates: [web, assets]}], edition: 3, plan: {waves: [{canaries: 1}, rest]}}
  - {at: 4m31s, do: repair, activate: true}
  - {at: 4m46s, do: repair, activate: true}
  - {at: 5m1s, do: repair, activate: true}

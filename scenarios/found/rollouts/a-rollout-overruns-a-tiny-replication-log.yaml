name: a rollout overruns a tiny replication log
about: The standby is far away, so it gets a new copy although nothing has failed.
seed: 107003453
network: {between: 40ms..150ms}
bolts: {count: 2, tier1: 5s, tier2: 1m, checkin: 10s, each: {b2: {segment: far, standalone: false}, b1: {standalone: false, peers: {standby: b2, sync: none, journal: 2KiB}}}}
settle: 2m50s
allow_refusals: true
steps:
  - {at: 100ms, do: found, on: b1}
  - {at: 1s, do: admit, bolts: [b2], by: b1}
  - {at: 30s, do: enroll, on: b1, envoys: 3, hostname: "web{n}.b1.example.com"}
  - {at: 31s, do: enroll, on: b1, envoys: 1, hostname: "db{n}.b1.example.com", beside: b2}
  - {at: 1m15s, do: publish-crates, on: b2, says: ports, lines: [{match: web1.b1.example.com, port: 8003, crates: [web, checks]}, {match: db1.b1.example.com, port: 8003, crates: [web, checks]}, {match: "*", port: 8003, crates: [web, checks]}], edition: 3, plan: {waves: [{match: [web1.*]}, rest], bake: 1m, guard: 15s}, dry_run: first}
  - {at: 1m25s, do: publish-crates, on: b2, says: ports, lines: [{match: web1.b1.example.com, port: 8004, crates: [web, checks]}, {match: db1.b1.example.com, port: 8004, crates: [web, checks]}, {match: "*", port: 8004, crates: [web, checks]}], edition: 4, plan: {waves: [{match: [web1.*]}, rest], bake: 1m, guard: 15s}}
  - {at: 2m16s, do: publish-crates, on: b1, says: ports, lines: [{match: web1.b1.example.com, port: 8005, crates: [web, checks]}, {match: db1.b1.example.com, port: 8005, crates: [web, checks]}, {match: "*", port: 8005, crates: [web, checks]}], edition: 5, now: true}
  - {at: 2m31s, do: publish-crates, on: b2, says: ports, lines: [{match: web1.b1.example.com, port: 8006, crates: [web, checks]}, {match: db1.b1.example.com, port: 8006, crates: [web, checks]}, {match: "*", port: 8006, crates: [web, checks]}], edition: 6, plan: {waves: [{canaries: 1}, rest], bake: 1m, guard: 5s}}
  - {at: 2m50s693ms, fault: agent-restart, envoys: "*"}
  - {at: 2m51s, fault: crash, bolt: b2, until: 3m26s695ms}
  - {at: 3m46s695ms, do: tend-rollout, on: b1, halted: resume}
  - {at: 3m51s695ms, do: repair, activate: true}
  - {at: 4m6s695ms, do: repair, activate: true}
  - {at: 4m21s695ms, do: repair, activate: true}

name: a primary that was declared dead has a frozen machine
about: The standby names the freeze that holds the rollout.
seed: 128021333
bolts: {count: 2, tier1: 5s, tier2: 1m, checkin: 5s, each: {b1: {standalone: true, peers: {standby: b2, sync: none, journal: 64MiB}}, b2: {standalone: true}}}
settle: 2m30s
allow_refusals: true
steps:
  - {at: 100ms, do: found, on: b1}
  - {at: 1s, do: admit, bolts: [b2], by: b1}
  - {at: 30s, do: enroll, on: b1, envoys: 3, hostname: "web{n}.b1.example.com"}
  - {at: 1m7s541ms, do: publish-crates, on: b1, says: ports, lines: [{match: web1.b1.example.com, port: 8003, crates: [web]}, {match: db1.b1.example.com, port: 8003, crates: [web]}, {match: "*", port: 8003, crates: [web]}], edition: 3, plan: {waves: [{canaries: 2}, rest], bake: 15s}}
  - {at: 1m11s124ms, do: freeze, on: b1, pattern: web1.*, for: 1h}
  - {at: 1m30s326ms, fault: partition, groups: [[b2], [b1]], until: 2m1s}
  - {at: 1m34s475ms, do: promote, on: b2}
  - {at: 2m1s, fault: heal}
  - {at: 2m36s, do: repair, activate: false}
  - {at: 2m51s, do: repair, activate: false}
  - {at: 3m6s, do: repair, activate: false}

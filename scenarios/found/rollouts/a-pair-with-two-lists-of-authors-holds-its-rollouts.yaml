name: a pair with two lists of authors holds its rollouts
about: Each server of a pair serves its own candidate. Each names the other as holding it, and counts only its own machines.
seed: 99201532
bolts: {count: 2, tier1: 5s, tier2: 1m, checkin: 10s, each: {b1: {standalone: true, peers: {standby: b2, sync: none, journal: 64MiB}}, b2: {standalone: true}}}
settle: 2m50s
allow_refusals: true
steps:
  - {at: 100ms, do: found, on: b1}
  - {at: 1s, do: admit, bolts: [b2], by: b1}
  - {at: 31s, do: enroll, on: b1, envoys: 3, hostname: "db{n}.b1.example.com", beside: b2}
  - {at: 59s35ms, do: publish-crates, on: b2, says: ports, lines: [{match: web3.b1.example.com, port: 8002, crates: [web]}, {match: db1.b1.example.com, port: 8002, crates: [web]}, {match: db2.b1.example.com, port: 8002, crates: [web]}, {match: "*", port: 8002, crates: [web]}], edition: 2, staged: true}
  - {at: 1m3s730ms, do: set-authors, on: b2, keys: [anna, anna-2, dan, erin], need: 2}
  - {at: 1m3s730ms, do: set-authors, on: b1, keys: [anna-2, carol, dan, erin], need: 1}
  - {at: 3m53s, do: repair, activate: true}
  - {at: 4m8s, do: repair, activate: true}
  - {at: 4m23s, do: repair, activate: true}

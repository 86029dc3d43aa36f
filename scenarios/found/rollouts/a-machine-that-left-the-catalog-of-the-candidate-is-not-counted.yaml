name: a machine that left the catalog of the candidate is not counted
about: An earlier version had the candidate's catalog. Once the machine has run the base, it does not count as applied.

catches: machine-without-the-candidate-counts
seed: 119001408
bolts: {count: 4, tier1: 5s, tier2: 1m, checkin: 5s, each: {}}
settle: 2m30s
allow_refusals: true
steps:
  - {at: 100ms, do: found, on: b1}
  - {at: 1s, do: admit, bolts: [b2, b3, b4], by: b1}
  - {at: 30s, do: enroll, on: b1, envoys: 5, hostname: "web{n}.b1.example.com"}
  - {at: 1m34s966ms, do: publish-crates, on: b3, says: ports, lines: [{match: web3.b4.example.com, port: 8001, crates: [web]}, {match: web5.b3.example.com, port: 8001, crates: [web]}, {match: web6.b3.example.com, port: 8001, crates: [web]}, {match: "*", port: 8001, crates: [web]}], edition: 1, leave_behind: true}
  - {at: 1m36s973ms, do: publish-crates, on: b1, says: at 40s bad, lines: [{match: "*", crates: [assets], port: 83}], without: [], edition: 2}
  - {at: 1m40s873ms, do: publish-crates, on: b1, says: ports, lines: [{match: web3.b4.example.com, port: 8001, crates: [web]}, {match: web5.b3.example.com, port: 8001, crates: [web]}, {match: web6.b3.example.com, port: 8002, crates: [web]}, {match: "*", port: 8001, crates: [web]}], edition: 2, plan: {waves: [{match: [none.*]}, {match: [web2.*], bake: 20s}, rest], bake: 15s}, leave_behind: true}
  - {at: 1m44s308ms, do: tend-rollout, on: b1, halted: abort}
  - {at: 2m23s, do: repair, activate: false}
  - {at: 2m38s, do: repair, activate: false}
  - {at: 2m53s, do: repair, activate: false}

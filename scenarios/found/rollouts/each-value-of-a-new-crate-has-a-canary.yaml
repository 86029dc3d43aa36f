name: each value of a new crate has a canary
about: Machines gain one crate with two new values of a variable. Each value gets a canary.
seed: 99000177
bolts: {count: 1, tier1: 5s, tier2: 1m, checkin: 10s, each: {b1: {standalone: true}}}
settle: 2m50s
allow_refusals: true
steps:
  - {at: 30s, do: enroll, on: b1, envoys: 6, hostname: "web{n}.b1.example.com"}
  - {at: 40s, do: publish, on: b1, says: before the authors}
  - {at: 57s685ms, do: publish-crates, on: b1, says: ports, lines: [{match: web4.b1.example.com, port: 8000, crates: [web]}, {match: web6.b1.example.com, port: 8001, crates: [web]}, {match: "*", port: 8000, crates: [web]}], edition: 1, plan: {waves: [{canaries: 1, bake: 32s}, {match: ["*.b1.example.com"]}, rest], bake: 24s}}
  - {at: 1m35s308ms, do: set-authors, on: b1, keys: [anna-2, bob, carol, dan], need: 2}
  - {at: 2m42s, do: repair, activate: true}
  - {at: 2m57s, do: repair, activate: true}
  - {at: 3m12s, do: repair, activate: true}

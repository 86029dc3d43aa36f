name: a cloned agent becomes healthy with a lower run number
about: >-
  The agent shows a lower run number than its clone has left on record. It owes no report, so its wave passes.
catches: lower-run-number-is-always-doubted
seed: 141004035
bolts: {count: 4, tier1: 5s, tier2: 1m, checkin: 5s, each: {b4: {accept: [b1]}}}
settle: 2m30s
allow_refusals: true
steps:
  - {at: 100ms, do: found, on: b1}
  - {at: 1s, do: admit, bolts: [b2, b3, b4], by: b1}
  - {at: 31s, do: enroll, on: b2, envoys: 2, hostname: "web{n}.b2.example.com"}
  - {at: 32s, do: enroll, on: b3, envoys: 3, hostname: "web{n}.b3.example.com"}
  - {at: 33s, do: enroll, on: b4, envoys: 3, hostname: "web{n}.b4.example.com", dry_run: first}
  - {at: 1m, fault: agent-clone, envoys: web2.b2.example.com, until: 1m48s}
  - {at: 1m1s266ms, do: publish-crates, on: b3, says: ports, lines: [{match: web1.b1.example.com, port: 8003, crates: [web]}, {match: web1.b2.example.com, port: 8003, crates: [web]}, {match: web2.b2.example.com, port: 8003, crates: [web]}, {match: "*", port: 8003, crates: [web]}], edition: 3, plan: {waves: [{canaries: 1}, rest]}}
  - {at: 1m38s4ms, fault: crash-at-write, bolt: b2, moment: after-sync, until: 1m40s682ms}
  - {at: 2m23s, do: repair, activate: false}
  - {at: 2m38s, do: repair, activate: false}
  - {at: 2m53s, do: repair, activate: false}

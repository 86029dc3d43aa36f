name: a rollback leaves out machines that have not left an earlier version
about: That version has the catalog of the candidate, but the machines were never given the candidate.

seed: 119009499
bolts: {count: 4, tier1: 5s, tier2: 1m, checkin: 5s, each: {}}
settle: 2m30s
allow_refusals: true
steps:
  - {at: 100ms, do: found, on: b1}
  - {at: 1s, do: admit, bolts: [b2, b3, b4], by: b1}
  - {at: 30s, do: enroll, on: b1, envoys: 3, hostname: "web{n}.b1.example.com"}
  - {at: 33s, do: enroll, on: b4, envoys: 3, hostname: "web{n}.b4.example.com", dry_run: first}
  - {at: 36s, do: publish-crates, on: b2, says: ports, lines: [{match: web2.b1.example.com, port: 8001, crates: [web]}, {match: web3.b2.example.com, port: 8001, crates: [web]}, {match: web2.b4.example.com, port: 8001, crates: [web]}, {match: "*", port: 8001, crates: [web]}], edition: 1, leave_behind: true}
  - {at: 37s, do: set-authors, on: b2, keys: [anna, anna-2, bob, carol, dan, erin], need: 2, dry_run: first}
  - {at: 56s, do: publish-crates, on: b1, says: at 40s later, lines: [], without: [], edition: 2, dry_run: first}
  - {at: 56s682ms, do: publish-crates, on: b4, says: ports, lines: [{match: web2.b1.example.com, port: 8002, crates: [web]}, {match: web3.b2.example.com, port: 8001, crates: [web]}, {match: web2.b4.example.com, port: 8002, crates: [web]}, {match: "*", port: 8001, crates: [web]}], edition: 2, plan: {waves: [{canaries: 1}, rest]}}
  - {at: 1m, do: roll-back-by, on: b1, versions: 1, dry_run: first}
  - {at: 5m43s, do: repair, activate: true}
  - {at: 5m58s, do: repair, activate: true}
  - {at: 6m13s, do: repair, activate: true}

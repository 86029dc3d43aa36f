name: a machine enrolls during a publish
about: The answer need not count a machine that enrolls while the bolts are asked what their machines lose.
seed: 105000014
catches: only-newest-withdrawal-checked
bolts: {count: 20, tier1: 15s, tier2: 60s, checkin: 45s, tiny: [fleet-page, reconciliation-page, whole-fleet, exchanges]}
settle: 6m30s
allow_refusals: true
steps:
  - {at: 100ms, do: found, on: b1}
  - {at: 1s, do: admit, bolts: [b2, b3, b4, b5, b6, b7, b8, b9, b10, b11, b12, b13, b14, b15, b16, b17, b18, b19, b20], by: b1}
  - {at: 36s, do: publish-crates, on: b2, says: ports, lines: [{match: web1.b19.example.com, port: 8001, crates: [web]}, {match: web1.b17.example.com, port: 8001, crates: [web]}, {match: web1.b14.example.com, port: 8001, crates: [web]}, {match: "*", port: 8001, crates: [web]}], edition: 1, leave_behind: true}
  - {at: 40s, do: enroll, on: b11, envoys: 1, hostname: "web{n}.b11.example.com"}
  - {at: 40s, do: publish-crates, on: b7, says: at 40s, lines: [{match: web1.*, crates: [assets]}], without: [file /etc/db.tuning, file /etc/db.pass, file /etc/motd], edition: 1}
  - {at: 44s, do: publish-crates, on: b7, says: at 40s bad, lines: [{match: web1.*, crates: [assets]}], without: [file /etc/db.tuning, file /etc/db.pass, file /etc/motd], edition: 5}
  - {at: 48s, do: publish-crates, on: b7, says: at 40s worse, lines: [{match: web1.*, crates: [assets]}], without: [file /etc/db.tuning, file /etc/db.pass, file /etc/motd], edition: 1}
  - {at: 52s, do: roll-back-by, on: b4, versions: 2}
  - {at: 56s, do: publish-crates, on: b7, says: at 40s bad, lines: [{match: web1.*, crates: [assets]}], without: [file /etc/db.tuning, file /etc/db.pass, file /etc/motd], edition: 5, stacks: checked}
  - {at: 2m30s, do: repair, activate: true}
  - {at: 2m45s, do: repair, activate: true}
  - {at: 3m, do: repair, activate: true}

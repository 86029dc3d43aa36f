name: a secret that no resource uses stays hidden
about: A policy keeps a password after the last resource that used it is gone.
seed: 354
bolts: {count: 2, tier1: 5s, tier2: 1m, checkin: 10s, each: {}}
settle: 2m50s
steps:
  - {at: 100ms, do: found, on: b1}
  - {at: 1s, do: admit, bolts: [b2], by: b1}
  - {at: 41s, do: publish-crates, on: b1, says: at 40s bad, lines: [{match: "*.b2.example.com", crates: [db, assets]}, {match: "*", crates: [db, accounts]}], without: [command init, file /etc/db.pass, "line /etc/db.conf: pass"], edition: 3, stacks: checked, dry_run: first}
  - {at: 45s, do: publish, on: b1, says: good, dry_run: first}
  - {at: 5m31s, do: repair, activate: false}
  - {at: 5m46s, do: repair, activate: false}
  - {at: 6m1s, do: repair, activate: false}

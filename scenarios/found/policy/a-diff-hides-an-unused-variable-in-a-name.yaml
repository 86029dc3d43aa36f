name: a diff hides an unused variable in a name
about: The later version has secrets and no longer uses the port, which is in the path of a removed link.
seed: 339
bolts: {count: 2, tier1: 5s, tier2: 1m, checkin: 10s, each: {}}
settle: 2m50s
steps:
  - {at: 100ms, do: found, on: b1}
  - {at: 1s, do: admit, bolts: [b2], by: b1}
  - {at: 1m, do: publish-crates, on: b2, says: at 1m, lines: [{match: "*", crates: [base, web, accounts, db, team], port: 80}], without: [file /etc/db.tuning], edition: 0}
  - {at: 1m10ms, do: publish-crates, on: b2, says: at 1m10ms, lines: [{match: "*", crates: [db, assets], port: 82}], without: [file /etc/db.tuning], edition: 3}
  - {at: 2m16s, do: repair, activate: true}
  - {at: 2m31s, do: repair, activate: true}
  - {at: 2m46s, do: repair, activate: true}

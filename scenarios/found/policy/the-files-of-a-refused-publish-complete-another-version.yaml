name: the files of a refused publish complete another version
about: The bolt then serves the version of another bolt, which is no effect of the refused order.

seed: 122006959
bolts: {count: 5, tier1: 5s, tier2: 1m, checkin: 20s, each: {}}
settle: 3m30s
allow_refusals: true
steps:
  - {at: 100ms, do: found, on: b1}
  - {at: 1s, do: admit, bolts: [b2, b3, b4, b5], by: b1}
  - {at: 34s, do: enroll, on: b5, envoys: 3, hostname: "web{n}.b5.example.com"}
  - {at: 40s, do: publish, on: b3, says: before the authors}
  - {at: 45s, do: set-authors, on: b3, keys: [anna, anna-2, bob, carol, dan, erin], need: 1}
  - {at: 1m, do: publish-crates, on: b3, says: at 1m, lines: [{match: db*, crates: [team], port: 81}, {match: web2.*, crates: [tools, accounts, db], port: 80}, {match: "*", crates: [tools, team], port: 83}], without: [], edition: 0}
  - {at: 1m, do: publish-crates, on: b2, says: at 1m, lines: [{match: web2.*, crates: [tools, team], port: 81}, {match: web2.b1.example.com, crates: [db, team], port: 83}, {match: "*", crates: [team], port: 81}], without: [user deploy], edition: 0, dry_run: first}
  - {at: 4m18s, do: repair, activate: true}
  - {at: 4m33s, do: repair, activate: true}
  - {at: 4m48s, do: repair, activate: true}

name: a publish brings the files of an unseen version
about: The newest version waits for files that a publish stores too. The answer must still say that this version was not compared.
seed: 40257
bolts: {count: 2, tier1: 5s, tier2: 1m, checkin: 10s, each: {b1: {standalone: true}}}
settle: 2m50s
allow_refusals: true
steps:
  - {at: 1m9s209ms, fault: disk-slow, bolt: b1, by: 2s, until: 2m28s}
  - {at: 1m12s845ms, do: publish-crates, on: b1, says: at 1m12s845ms, lines: [{match: "*.b1.example.com", crates: [assets, accounts, tools, web, base], port: 82}, {match: "*", crates: [base, web, accounts, db, assets]}], without: [], edition: 2}
  - {at: 1m36s598ms, do: grow, bolt: b1}
  - {at: 1m37s98ms, do: found, on: b1, dry_run: first}
  - {at: 1m38s98ms, do: admit, bolts: b2, by: b1, dry_run: first}
  - {at: 1m54s854ms, do: publish-crates, on: b1, says: at 1m18ms worse, lines: [{match: web1.b1.example.com, crates: [db], port: 81}, {match: "*.b1.example.com", crates: [assets, tools]}, {match: "*", crates: [base, web, tools, accounts, assets]}], without: [], edition: 1}
  - {at: 2m12s839ms, do: publish-crates, on: b2, says: at 1m18ms, lines: [{match: web1.b1.example.com, crates: [db], port: 81}, {match: "*.b1.example.com", crates: [assets, tools]}, {match: "*", crates: [base, web, tools, accounts, assets]}], without: [], edition: 1, dry_run: first}
  - {at: 3m3s, do: repair, activate: true}
  - {at: 3m18s, do: repair, activate: true}
  - {at: 3m33s, do: repair, activate: true}

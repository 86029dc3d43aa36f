name: a founder deletes its former files
about: The versions from before the founding go, with their files, as soon as the spanner serves another one.
seed: 55190
bolts: {count: 2, tier1: 5s, tier2: 1m, checkin: 10s, each: {b1: {standalone: true}}}
settle: 2m50s
steps:
  - {at: 1m14s208ms, do: publish-crates, on: b1, says: at 1m13s408ms later, lines: [{match: web1.*, crates: [base, tools, db, assets]}, {match: web2.*, crates: [web, tools, db, assets]}], without: [group ops, service nginx, file /etc/db.pass], edition: 1, dry_run: first}
  - {at: 1m14s608ms, do: publish-crates, on: b1, says: at 1m13s408ms mended, lines: [{match: web1.*, crates: [base, tools, db, assets]}, {match: web2.*, crates: [web, tools, db, assets]}], without: [group ops, service nginx, file /etc/db.pass], edition: 5, stacks: checked}
  - {at: 2m59s272ms, do: grow, bolt: b1}
  - {at: 2m59s772ms, do: found, on: b1, dry_run: first}
  - {at: 3m772ms, do: admit, bolts: b2, by: b1}
  - {at: 3m5s803ms, do: publish-crates, on: b1, says: at 3m5s603ms, lines: [{match: db*, crates: [assets]}, {match: web1.b1.example.com, crates: [web]}, {match: "*", crates: [base, web]}], without: [command init], edition: 2, stacks: checked, dry_run: first}
  - {at: 3m51s, do: repair, activate: true}
  - {at: 4m6s, do: repair, activate: true}
  - {at: 4m21s, do: repair, activate: true}

name: an earlier bolt drops the versions of a replaced key
about: >-
  Its policy.accept has the name b1, which passes to the successor.
seed: 147005609
bolts: {count: 4, tier1: 5s, tier2: 1m, checkin: 10s, each: {b1: {release: ab8d57b0}, b2: {release: ab8d57b0, accept: [b1, b3]}, b3: {release: ab8d57b0}, b4: {release: ab8d57b0}}}
settle: 2m50s
steps:
  - {at: 100ms, do: found, on: b1}
  - {at: 1s, do: admit, bolts: [b2, b3], by: b1}
  - {at: 40s, do: publish-crates, on: b1, says: at 40s, lines: [{match: web2.*, crates: [base, accounts, db, assets]}, {match: web1.b1.example.com, crates: [base, tools, accounts, assets]}, {match: web1.*, crates: [db, base]}, {match: "*", crates: [base, web, db]}], without: [cron backup], edition: 4}
  - {at: 44s, do: publish-crates, on: b1, says: at 40s bad, lines: [{match: web2.*, crates: [base, accounts, db, assets]}, {match: web1.b1.example.com, crates: [base, tools, accounts, assets]}, {match: web1.*, crates: [db, base]}, {match: "*", crates: [base, web, db]}], without: [cron backup], edition: 0}
  - {at: 48s, do: roll-back-by, on: b3, versions: 1}
  - {at: 52s, do: publish-crates, on: b1, says: at 40s later, lines: [{match: web2.*, crates: [base, accounts, db, assets]}, {match: web1.b1.example.com, crates: [base, tools, accounts, assets]}, {match: web1.*, crates: [db, base]}, {match: "*", crates: [base, web, db]}], without: [cron backup], edition: 4}
  - {at: 1m10s467ms, do: leave, bolt: b1, successor: b4}
  - {at: 2m8s, do: admit, bolts: b4, by: b3}
  - {at: 2m28s, do: remove, on: b3, bolt: b1, recovery: true}
  - {at: 2m58s, fault: power-cut, bolt: b1}
  - {at: 3m3s, do: repair, activate: true}
  - {at: 3m18s, do: repair, activate: true}
  - {at: 3m33s, do: repair, activate: true}
expect:
  - {finally: {on: b2, gives: at 40s}}
  - {finally: {on: b3, gives: at 40s later}}

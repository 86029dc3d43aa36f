name: push while a restored server reads its new version
about: The version of the backup is served until the new one is read from a slow disk, and takes no machine back.
seed: 99001868
bolts: {count: 1, tier1: 5s, tier2: 1m, checkin: 10s, each: {b1: {standalone: true}}}
settle: 2m50s
allow_refusals: true
steps:
  - {at: 30s, do: enroll, on: b1, envoys: 8, hostname: "web{n}.b1.example.com"}
  - {at: 1m12s919ms, do: publish-crates, on: b1, says: at 1m12s919ms, lines: [{match: db*, crates: [web, accounts, db], port: 81}, {match: "*", crates: [base]}], without: [command init, user deploy, "line /etc/my.cnf: port= in mysqld"], edition: 0}
  - {at: 1m13s919ms, fault: keep-image, bolt: b1, as: slow-b1-72919}
  - {at: 1m14s19ms, do: publish-crates, on: b1, says: after slow-b1-72919, lines: [{match: "*", crates: [assets]}], without: [], edition: 46}
  - {at: 1m14s919ms, do: push, on: b1, bolt: b1}
  - {at: 1m17s919ms, fault: old-image, bolt: b1, image: slow-b1-72919}
  - {at: 1m17s919ms, fault: disk-slow, bolt: b1, by: 500ms, until: 1m34s727ms}
  - {at: 1m34s459ms, do: publish-crates, on: b1, says: at 1m34s456ms, lines: [{match: db*, crates: [web, accounts], port: 81}, {match: web2.*, crates: [], port: 82}, {match: web1.b1.example.com, crates: [accounts, db, assets]}, {match: "*", crates: [base, db, assets]}], without: [cron backup, directory /opt/base, file /etc/sudoers.d/ops], edition: 0, stacks: checked}
  - {at: 1m34s514ms, do: push, on: b1, envoys: "*"}
  - {at: 3m34s, do: repair, activate: true}
  - {at: 3m49s, do: repair, activate: true}
  - {at: 4m4s, do: repair, activate: true}

name: a diff knows the live version after a wait for the disk
about: The version that a diff began with is another object than the one in the history when the bolt was restored from its image meanwhile.
seed: 99201398
catches: strict-comparison-takes-equal
bolts: {count: 2, tier1: 5s, tier2: 1m, checkin: 10s, each: {b1: {standalone: false, peers: {standby: b2, sync: one, journal: 64MiB}}, b2: {standalone: false}}}
settle: 2m50s
allow_refusals: true
steps:
  - {at: 100ms, do: found, on: b1}
  - {at: 1s, do: admit, bolts: [b2], by: b1}
  - {at: 30s, do: enroll, on: b1, envoys: 3, hostname: "web{n}.b1.example.com"}
  - {at: 1m, do: publish-crates, on: b1, says: at 1m, lines: [{match: "*", crates: [tools, choices], port: 80}], without: [], edition: 2}
  - {at: 1m40s874ms, do: publish-crates, on: b1, says: at 1m40s874ms, lines: [{match: db*, crates: [choices], port: 81}, {match: "*", crates: [choices], port: 80}], without: [file /etc/site.conf, "line /etc/db.conf: pass", file /etc/obsolete], edition: 4}
  - {at: 1m51s820ms, do: publish-crates, on: b1, says: at 1m51s820ms, lines: [{match: web2.b1.example.com, crates: [db], port: 81}, {match: "*", crates: [db, assets]}], without: [symlink /opt/now], edition: 2}
  - {at: 1m52s77ms, do: record, bolt: b1}
  - {at: 1m52s77ms, fault: restart, bolt: b1}
  - {at: 1m57s429ms, do: publish-crates, on: b1, says: at 1m57s429ms, lines: [{match: "*", crates: [assets]}], without: [], edition: 10}
  - {at: 1m59s124ms, do: publish-crates, on: b1, says: at 1m51s820ms, lines: [{match: web2.b1.example.com, crates: [db], port: 81}, {match: "*", crates: [db, assets]}], without: [symlink /opt/now], edition: 2}
  - {at: 2m29s793ms, do: ask-config, on: b1, what: diff, version: 5}
  - {at: 3m36s, do: repair, activate: false}
  - {at: 3m51s, do: repair, activate: false}
  - {at: 4m6s, do: repair, activate: false}

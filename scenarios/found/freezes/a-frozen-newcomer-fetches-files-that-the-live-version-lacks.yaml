name: a frozen newcomer fetches files that the live version lacks
about: >-
  A machine enrolls under a freeze, and gets the frozen version with its files. The live version gives it none of
  them, which an oracle took for files that were not meant for it.
seed: 2027035
bolts: {count: 2, tier1: 5s, tier2: 1m, checkin: 10s}
settle: 2m50s
steps:
  - {at: 100ms, do: found, on: b1}
  - {at: 1s, do: admit, bolts: [b2], by: b1}
  - {at: 47s500ms, do: publish-crates, on: b2, says: at 40s edited, lines: [{match: "*.b4.example.com", crates: []}, {match: web1.*, crates: [accounts], port: 82}, {match: web1.b1.example.com, crates: [web]}, {match: "*", crates: [base, assets]}], without: [], edition: 5, stacks: checked}
  - {at: 1m34ms, do: freeze, on: b1, pattern: frozen*, for: 50s, dry_run: first}
  - {at: 1m2s34ms, do: publish-crates, on: b2, says: at 1m34ms, lines: [{match: "*.b2.example.com", crates: [base, web, tools, accounts, db]}, {match: "*", crates: [web, accounts, db]}], without: ["line /etc/db.conf: pass", "symlink /opt/port-{{ port }}", "line /etc/db.conf: pass"], edition: 3, dry_run: first}
  - {at: 1m9s34ms, do: enroll, on: b1, hostname: frozen60034.b1.example.com}
expect:
  - {at: 90s, expect: {version: 1, envoys: "frozen*", exactly: 1}}
  - {at: 200s, expect: {version: 2, envoys: "frozen*", exactly: 1}}

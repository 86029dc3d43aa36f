name: a signed catalog comes back during its own run
about: Two rollbacks withdraw a catalog and bring it back while its first run still waits for a file.
seed: 1694
bolts: {count: 3, tier1: 5s, tier2: 1m, checkin: 10s, each: {}}
settle: 2m50s
steps:
  - {at: 100ms, do: found, on: b1}
  - {at: 1s, do: admit, bolts: [b2, b3], by: b1}
  - {at: 30s, do: enroll, on: b1, envoys: 3, hostname: "web{n}.b1.example.com"}
  - {at: 31s, do: enroll, on: b2, envoys: 6, hostname: "web{n}.b2.example.com"}
  - {at: 40s15ms, do: publish-crates, on: b2, says: at 40s bad, lines: [{match: "*.b3.example.com", crates: [assets, web]}, {match: "*", crates: [base, web, tools, accounts, db, assets], port: 81}], without: ["line /etc/hosts: 127.0.0.1 web"], edition: 1, stacks: checked}
  - {at: 45s, do: set-authors, on: b3, keys: [anna, anna-2, bob, carol], need: 2}
  - {at: 1m1s645ms, fault: swizzle, bolts: [b1, b2, b3], until: 5m8s}
  - {at: 3m1s685ms, fault: delay, by: 200ms..2s, until: 3m43s142ms}
  - {at: 3m2s295ms, do: publish-crates, on: b1, says: bad at 3m2s295ms, lines: [{match: "*", crates: [base, accounts, assets], port: 83}], without: [], edition: 3, harm: {does: fails, after: 20s, envoys: web3.b2.example.com}}
  - {at: 3m12s129ms, do: roll-back-by, on: b1, versions: 1}
  - {at: 3m15s719ms, do: roll-back-by, on: b1, versions: 1}
  - {at: 5m43s, do: repair, activate: false}
  - {at: 5m58s, do: repair, activate: false}
  - {at: 6m13s, do: repair, activate: false}

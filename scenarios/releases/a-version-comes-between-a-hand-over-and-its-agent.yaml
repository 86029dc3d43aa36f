name: a version comes between a hand-over and its agent
about: >-
  The move was settled before the publish, so a later drain of another bolt does not make it go to an older policy.
seed: 147005951
bolts: {count: 3, tier1: 5s, tier2: 1m, checkin: 5s, each: {}}
settle: 2m30s
steps:
  - {at: 100ms, do: found, on: b1}
  - {at: 1s, do: admit, bolts: [b2, b3], by: b1}
  - {at: 30s, do: enrol, on: b1, envoys: 3, hostname: "web{n}.b1.example.com", dry_run: first}
  - {at: 36s, do: publish-crates, on: b2, says: ports, lines: [{match: web1.b3.example.com, port: 8001, crates: [web]}, {match: web1.b1.example.com, port: 8001, crates: [web]}, {match: web3.b1.example.com, port: 8001, crates: [web]}, {match: "*", port: 8001, crates: [web]}], edition: 1, leave_behind: true}
  - {at: 37s, do: set-authors, on: b2, keys: [anna, anna-2, bob, carol, dan, erin], need: 2, dry_run: first}
  - {at: 56s257ms, do: publish-crates, on: b3, says: ports, lines: [{match: web1.b3.example.com, port: 8001, crates: [web]}, {match: web1.b1.example.com, port: 8001, crates: [web]}, {match: web3.b1.example.com, port: 8001, crates: [web]}, {match: "*", port: 8002, crates: [web]}], edition: 2, plan: {waves: [{match: [web1.*]}, rest]}, leave_behind: true, dry_run: first}
  - {at: 1m34s882ms, do: drain, on: b2, bolt: b1, rate: 1}
  - {at: 1m34s882ms, do: drain-order, on: b2, bolt: b1, order: pause}
  - {at: 1m34s882ms, fault: restart, bolt: b1}
  - {at: 1m34s883ms, do: drain-order, on: b2, bolt: b1, order: pause}
  - {at: 1m34s884ms, do: drain-status, on: b3, bolt: b1}
  - {at: 1m36s232ms, do: downgrade, bolts: b3}
  - {at: 1m36s889ms, do: drain-order, on: b2, bolt: b1, order: cancel}
  - {at: 1m37s427ms, do: follow-advice}
  - {at: 1m50s675ms, do: push, on: b3, envoys: "*"}
  - {at: 2m1s404ms, fault: power-cut, bolt: b1, until: 2m54s829ms}
  - {at: 2m24s501ms, do: downgrade, envoys: "*"}
  - {at: 2m30s949ms, do: upgrade, bolts: b3}
  - {at: 2m42s512ms, fault: one-way, from: b1, to: b2, until: 4m1s703ms}
  - {at: 2m44s98ms, do: publish-crates, on: b1, says: at 2m44s98ms, lines: [{match: web1.b1.example.com, crates: [accounts, assets], port: 83}, {match: db*, crates: [web, accounts, assets]}], without: [], edition: 2, dry_run: first}
  - {at: 2m45s98ms, fault: keep-image, bolt: b3, as: slow-b3-164098}
  - {at: 2m45s198ms, do: publish-crates, on: b3, says: after slow-b3-164098, lines: [{match: "*", crates: [assets]}], without: [], edition: 23, dry_run: first}
  - {at: 2m46s98ms, do: push, on: b3, bolt: b3}
  - {at: 2m49s98ms, fault: old-image, bolt: b3, image: slow-b3-164098}
  - {at: 2m49s98ms, fault: disk-slow, bolt: b3, by: 500ms, until: 3m8s439ms}
  - {at: 3m2s191ms, do: roll-back-by, on: b1, versions: 1, row: false, push: true}
  - {at: 3m3s2ms, do: drain, on: b2, bolt: b3, rate: 1, to: b1, dry_run: first}
  - {at: 3m3s2ms, do: drain-order, on: b2, bolt: b3, order: pause}
  - {at: 3m3s3ms, fault: restart, bolt: b3}
  - {at: 3m13s27ms, do: drain-status, on: b1, bolt: b3, dry_run: first}
  - {at: 5m38s, do: drain-order, on: b2, bolt: b1, order: activate, dry_run: first}
  - {at: 5m38s, do: drain-order, on: b2, bolt: b3, order: activate, dry_run: first}
  - {at: 5m43s, do: repair, activate: true}
  - {at: 5m58s, do: repair, activate: true}
  - {at: 6m13s, do: repair, activate: true}

name: a bolt finishes a rollout before its last report is heard
about: A bolt that does not accept that finish still takes it for the report.

seed: 125002559
bolts: {count: 4, tier1: 30s, tier2: 300s, checkin: 8s, each: {b4: {accept: [b2]}}}
settle: 6m2s
allow_refusals: true
steps:
  - {at: 100ms, do: found, on: b1}
  - {at: 1s, do: admit, bolts: [b2, b3, b4], by: b1}
  - {at: 32s, do: enroll, on: b3, envoys: 2, hostname: "web{n}.b3.example.com"}
  - {at: 33s, do: enroll, on: b4, envoys: 2, hostname: "web{n}.b4.example.com", dry_run: first}
  - {at: 45s, do: install-servers, bolts: [b1, b2, b3, b4], version: 0.10.0}
  - {at: 59s183ms, do: publish-crates, on: b4, says: ports, lines: [{match: web2.b3.example.com, port: 8002, crates: [web]}, {match: web2.b4.example.com, port: 8002, crates: [web]}, {match: web1.b3.example.com, port: 8002, crates: [web]}, {match: "*", port: 8002, crates: [web]}], edition: 2, plan: {waves: [{canaries: 1}, {share: 25%}, rest]}, confirm: 300ms, dry_run: first}
  - {at: 1m48s953ms, fault: move, bolts: b3}
  - {at: 2m8s289ms, fault: partition, groups: [[b1, b3, b4], [b2]], until: 2m22s}
  - {at: 2m20s488ms, fault: lose-disk, bolt: b3, until: 2m22s}
  - {at: 2m22s745ms, do: repair}
  - {at: 3m57s, do: repair, activate: false}
  - {at: 4m12s, do: repair, activate: false}
  - {at: 4m27s, do: repair, activate: false}

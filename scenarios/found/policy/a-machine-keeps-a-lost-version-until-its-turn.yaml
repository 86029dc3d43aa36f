name: a machine keeps a lost version until its turn
about: Its version is later than the base, and went with a restored disk.
seed: 113000016
bolts: {count: 6, tier1: 5s, tier2: 1m, checkin: 10s, each: {}}
settle: 2m50s
allow_refusals: true
steps:
  - {at: 100ms, do: found, on: b1}
  - {at: 1s, do: admit, bolts: [b2, b3], by: b1}
  - {at: 30s, do: enroll, on: b1, envoys: 2, hostname: "web{n}.b1.example.com"}
  - {at: 31s, do: enroll, on: b2, envoys: 2, hostname: "web{n}.b2.example.com"}
  - {at: 59s709ms, do: publish-crates, on: b2, says: ports, lines: [{match: web2.b1.example.com, port: 8002, crates: [web]}, {match: web1.b3.example.com, port: 8001, crates: [web]}, {match: web2.b2.example.com, port: 8002, crates: [web]}, {match: "*", port: 8001, crates: [web]}], edition: 2, plan: {waves: [{canaries: 1}, {share: 25%}, rest]}}
  - {at: 1m21s541ms, do: admit, bolts: b6, by: b2}
  - {at: 1m49s906ms, fault: keep-image, bolt: b1, as: backup-b1-221961}
  - {at: 2m30s833ms, fault: partition, groups: [[b1, b3, b6], [b2, b4, b5]], until: 3m49s}
  - {at: 2m32s541ms, do: mark, bolt: b3, as: b3-until-152541}
  - {at: 2m34s763ms, do: remove, on: b6, bolt: b3, cut: b3-until-152541}
  - {at: 3m27s155ms, fault: disk-read-only, bolt: b6, until: 3m49s}
  - {at: 3m33s292ms, do: publish-crates, on: b1, says: ports, lines: [{match: web2.b1.example.com, port: 8001, crates: [web]}, {match: web1.b3.example.com, port: 8001, crates: [web]}, {match: web2.b2.example.com, port: 8001, crates: [web]}, {match: "*", port: 8001, crates: [web]}], edition: 1}
  - {at: 3m41s961ms, fault: old-image, bolt: b1, image: backup-b1-221961}
  - {at: 5m9s, do: publish-crates, on: b4, says: ports, lines: [{match: web2.b1.example.com, port: 8003, crates: [web]}, {match: web1.b3.example.com, port: 8003, crates: [web]}, {match: web2.b2.example.com, port: 8003, crates: [web]}, {match: "*", port: 8003, crates: [web]}], edition: 3}
  - {at: 5m39s, do: publish-crates, on: b6, says: ports, lines: [{match: web2.b1.example.com, port: 8004, crates: [web]}, {match: web1.b3.example.com, port: 8004, crates: [web]}, {match: web2.b2.example.com, port: 8004, crates: [web]}, {match: "*", port: 8004, crates: [web]}], edition: 4, plan: {waves: [{match: [web2.b2.example.com]}, {share: 50%}, rest]}, harm: {does: cuts-off, resource: file /etc/site.conf, contains: listen 8004;, after: 5s, envoys: web2.b2.example.com}}
  - {at: 5m43s385ms, do: publish-crates, on: b2, says: ports, lines: [{match: web2.b1.example.com, port: 8005, crates: [web]}, {match: web1.b3.example.com, port: 8005, crates: [web]}, {match: web2.b2.example.com, port: 8004, crates: [web]}, {match: "*", port: 8005, crates: [web]}], edition: 5, plan: {waves: [{match: [web2.b2.example.com]}, {share: 50%}, rest]}}
  - {at: 6m23s385ms, do: rollout-status, on: b1}
  - {at: 6m28s385ms, do: repair, activate: false}
  - {at: 6m43s385ms, do: repair, activate: false}
  - {at: 6m58s385ms, do: repair, activate: false}

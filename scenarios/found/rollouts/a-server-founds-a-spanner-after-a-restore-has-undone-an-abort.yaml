name: a server founds a spanner after a restore has undone an abort
about: Its machines do not keep the lost version, as the manual says.
seed: 130000272
bolts: {count: 1, tier1: 5s, tier2: 1m, checkin: 10s, each: {b1: {standalone: true}}}
settle: 2m50s
allow_refusals: true
steps:
  - {at: 30s, do: enroll, on: b1, envoys: 4, hostname: "web{n}.b1.example.com"}
  - {at: 36s, do: publish-crates, on: b1, says: ports, lines: [{match: web4.b1.example.com, port: 8001, crates: [web]}, {match: web2.b1.example.com, port: 8001, crates: [web]}, {match: "*", port: 8001, crates: [web]}], edition: 1, dry_run: first}
  - {at: 55s753ms, do: publish-crates, on: b1, says: ports, lines: [{match: web4.b1.example.com, port: 8002, crates: [web]}, {match: web2.b1.example.com, port: 8002, crates: [web]}, {match: "*", port: 8002, crates: [web]}], edition: 2, plan: {waves: [{canaries: 1}, {share: 25%}, rest], bake: 20s}, confirm: 300ms}
  - {at: 1m9s552ms, fault: keep-image, bolt: b1, as: b1-at-291257}
  - {at: 1m43s365ms, do: rollout-abort, on: b1}
  - {at: 4m51s257ms, fault: old-image, bolt: b1, image: b1-at-291257}
  - {at: 5m35s537ms, do: grow, bolt: b1}
  - {at: 6m24s, do: repair, activate: true}
  - {at: 6m39s, do: repair, activate: true}
  - {at: 6m54s, do: repair, activate: true}

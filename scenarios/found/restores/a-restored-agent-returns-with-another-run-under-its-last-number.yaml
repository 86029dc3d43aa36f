name: a restored agent returns with another run under its last number
about: The bolt shows the later run, although it has taken one with the same number before.

seed: 122001628
bolts: {count: 4, tier1: 5s, tier2: 1m, checkin: 10s, each: {b1: {standalone: false, peers: {standby: b2, sync: none, journal: 2KiB}}, b2: {standalone: false, peers: {standby: b1, sync: one, journal: 64MiB}}}}
settle: 2m50s
allow_refusals: true
steps:
  - {at: 100ms, do: found, on: b1}
  - {at: 1s, do: admit, bolts: [b2, b3, b4], by: b1}
  - {at: 30s, do: enroll, on: b1, envoys: 3, hostname: "web{n}.b1.example.com"}
  - {at: 33s, do: enroll, on: b4, envoys: 2, hostname: "web{n}.b4.example.com", dry_run: first}
  - {at: 40s, do: publish, on: b2, says: before the authors}
  - {at: 45s, do: set-authors, on: b2, keys: [anna-2, bob, carol, dan, erin], need: 3}
  - {at: 1m, do: edit, envoys: "*"}
  - {at: 1m22s68ms, fault: agent-keep-image, envoys: "*", as: agents-at-109163}
  - {at: 1m25s88ms, do: make-token, on: b1, as: spent-125088, hostnames: spent-125088-*}
  - {at: 1m37s687ms, fault: agent-keep-image, envoys: "*", as: agents-at-176645}
  - {at: 1m49s163ms, fault: agent-old-image, envoys: "*", copy: agents-at-109163}
  - {at: 1m53s460ms, fault: agent-crash, envoys: "*", until: 2m10s852ms}
  - {at: 2m4s902ms, fault: power-cut, bolt: b3, until: 3m5s444ms}
  - {at: 2m5s223ms, fault: crash, bolt: b1, until: 2m24s958ms}
  - {at: 2m10s264ms, do: promote, on: b2, without_copy: false}
  - {at: 2m21s768ms, fault: resource-fails, envoys: "*", until: 4m9s686ms, resource: directory /srv/scenario}
  - {at: 2m47s701ms, fault: crash, bolt: b1, until: 4m1s237ms}
  - {at: 2m56s645ms, fault: agent-old-image, envoys: "*", copy: agents-at-176645}
  - {at: 4m20s905ms, do: publish-crates, on: b3, says: at 4m19s405ms again, lines: [{match: web1.*, crates: [base, web, tools, accounts, db, assets]}, {match: "*", crates: [assets, accounts, tools, web, base]}], without: [group ops], edition: 0, dry_run: first}
  - {at: 6m12s, do: return, on: b1, bolt: b1, dry_run: first}
  - {at: 6m14s, do: rebalance, on: b2}
  - {at: 6m17s, do: return, on: b2, bolt: b3}
  - {at: 6m22s, do: repair, activate: true}
  - {at: 6m37s, do: repair, activate: true}
  - {at: 6m52s, do: repair, activate: true}

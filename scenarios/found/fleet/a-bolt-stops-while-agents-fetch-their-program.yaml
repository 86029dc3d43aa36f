name: a bolt stops while agents fetch their program
about: A bolt that is stopping answers BUSY, also to an agent in the midst of an upgrade.
seed: 98000184
catches: dry-upgrade-is-recorded
bolts: {count: 1, tier1: 5s, tier2: 1m, checkin: 10s, each: {b1: {standalone: true}}}
settle: 2m50s
allow_refusals: true
steps:
  - {at: 30s, do: enroll, on: b1, envoys: 7, hostname: "web{n}.b1.example.com"}
  - {at: 45s, do: install-servers, bolts: [b1], version: 0.10.0}
  - {at: 50s, do: install-agents, envoys: "*", version: 0.2.0}
  - {at: 1m13s363ms, do: upgrade, on: b1, envoys: "*", dry_run: first}
  - {at: 1m13s366ms, fault: stop, bolt: b1, until: 1m59s}
  - {at: 3m10s83ms, do: list-upgrades, on: b1, bolt: b1}
  - {at: 3m15s83ms, do: repair, activate: true}
  - {at: 3m30s83ms, do: repair, activate: true}
  - {at: 3m45s83ms, do: repair, activate: true}

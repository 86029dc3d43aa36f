name: a founder is restored to when it was standalone
about: It knows no other bolt then, and refuses the machine that one has handed to it.
seed: 34554
bolts: {count: 2, tier1: 5s, tier2: 1m, checkin: 10s, each: {b1: {standalone: true}}}
settle: 2m50s
allow_refusals: true
steps:
  - {at: 59s2ms, do: make-token, on: b1, as: t5x60002, hostnames: t5x60002-*, uses: 3, ttl: 30d}
  - {at: 1m2ms, do: backup, bolt: b1, as: at-60002}
  - {at: 1m39s526ms, do: grow, bolt: b1}
  - {at: 1m40s26ms, do: found, on: b1}
  - {at: 1m41s26ms, do: admit, bolts: b2, by: b1}
  - {at: 1m48s802ms, do: enroll, on: b2, envoys: 4, hostname: "slow108802-{n}.b2.example.com", dry_run: first}
  - {at: 1m50s802ms, do: pin, on: b2, hostname: slow108802-4.b2.example.com, to: b1}
  - {at: 1m51s802ms, do: rebalance, on: b1, rate: 1}
  - {at: 2m3s189ms, do: restore, bolt: b1, backup: at-60002, keep_config: false, data_lost: true}
  - {at: 2m47s, do: repair, activate: true}
  - {at: 3m2s, do: repair, activate: true}
  - {at: 3m17s, do: repair, activate: true}

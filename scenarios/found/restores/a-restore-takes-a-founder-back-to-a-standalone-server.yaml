name: a restore takes a founder back to a standalone server
about: A token of the spanner is void there.
seed: 112000589
bolts: {count: 1, tier1: 5s, tier2: 1m, checkin: 10s, each: {b1: {standalone: true}}}
settle: 2m50s
allow_refusals: true
steps:
  - {at: 30s, do: enroll, on: b1, envoys: 7, hostname: "web{n}.b1.example.com"}
  - {at: 1m21s927ms, do: make-token, on: b1, as: t7x82927, hostnames: t7x82927-*, uses: 3, ttl: 1d}
  - {at: 1m22s927ms, do: backup, bolt: b1, as: at-82927}
  - {at: 1m38s560ms, do: grow, bolt: b1}
  - {at: 1m39s60ms, do: found, on: b1}
  - {at: 2m45s53ms, do: enroll, on: b1, hostname: z12.east.org}
  - {at: 2m49s850ms, do: restore, bolt: b1, backup: at-82927, keep_config: false, data_lost: true}
  - {at: 3m9s370ms, do: enroll-with, enrollment_token: t7x82927, hostname: "t7x82927-9-{n}.b1.example.com", envoys: 1}
  - {at: 3m38s, do: repair, activate: true}
  - {at: 3m53s, do: repair, activate: true}
  - {at: 4m8s, do: repair, activate: true}

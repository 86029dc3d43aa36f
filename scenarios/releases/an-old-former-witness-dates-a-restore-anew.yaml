name: an old former witness dates a restore anew
about: A witness of ab8d57b0 keeps the head of a journal that it no longer watches, so audit verify finds the restore again at each run.
seed: 112000533
bolts: {count: 20, tier1: 15s, tier2: 1m, checkin: 45s, stale_after: 60s, each: {b6: {release: ab8d57b0}, b9: {release: ab8d57b0}, b13: {release: ab8d57b0}, b14: {release: ab8d57b0}, b17: {release: ab8d57b0}, b20: {release: ab8d57b0}, b1: {standalone: false, peers: {standby: b2, sync: none, journal: 64MiB}}, b2: {standalone: false}}}
settle: 6m30s
steps:
  - {at: 100ms, do: found, on: b1}
  - {at: 1s, do: admit, bolts: [b2, b3, b4, b5, b6, b7, b8, b9, b10, b11, b12, b13, b14, b15, b16, b17, b18, b19, b20], by: b1}
  - {at: 30s, do: enrol, on: b1, envoys: 1, hostname: "web{n}.b1.example.com", dry_run: first}
  - {at: 43s, do: enrol, on: b14, envoys: 1, hostname: "web{n}.b14.example.com", dry_run: first}
  - {at: 44s304ms, do: enrol, on: b10, envoys: 1, hostname: "web{n}.b10.example.com", dry_run: true}
  - {at: 46s656ms, do: enrol, on: b9, envoys: 1, hostname: "web{n}.b9.example.com", dry_run: true}
  - {at: 53s379ms, do: enrol, on: b5, envoys: 1, hostname: "web{n}.b5.example.com", dry_run: true}
  - {at: 59s1ms, do: make-token, on: b9, as: t4x60001, hostnames: t4x60001-*, uses: 2, ttl: 1m, dry_run: first}
  - {at: 1m1ms, do: backup, bolt: b9, as: at-60001}
  - {at: 1m1s274ms, do: take-out, on: b7, envoy: web1.b9.example.com, replace: true, by_key: false, dry_run: first}
  - {at: 1m6s669ms, fault: crash-at-effect, bolt: b10, number: 75, until: 1m36s}
  - {at: 1m17s199ms, fault: disk-read-only, bolt: b6, until: 1m18s707ms}
  - {at: 1m21s43ms, do: revoke-token, on: b9, enrollment_token: t4x60001, by_text: false, digits: 1, dry_run: first}
  - {at: 1m36s, do: restore, bolt: b9, backup: at-60001, keep_config: true}
  - {at: 1m36s772ms, do: enrol-with, enrollment_token: t4x60001, hostname: "t4x60001-5-{n}.b3.example.com", envoys: 1}
  - {at: 2m41s, do: repair, activate: true}
  - {at: 2m56s, do: repair, activate: true}
  - {at: 3m11s, do: repair, activate: true}
expect:
  - {never: {envoy: t4x60001-5-1.b3.example.com, served_by: b3}}
  - {finally: {that: all rosters equal}}

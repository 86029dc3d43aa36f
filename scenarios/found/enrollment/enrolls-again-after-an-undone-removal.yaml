name: a machine enrolls again after its removal was undone
about: It is in the fleet already, so it needs no license and spends no use of the token.
seed: 50166
catches: dry-undo-undoes
bolts: {count: 3, tier1: 5s, tier2: 1m, checkin: 10s, each: {b1: {nodes: 20, license_mode: aggregate}, b2: {nodes: 2, license_mode: local}, b3: {nodes: 3, license_mode: aggregate, license_ends: 1m18s861ms}}}
settle: 2m50s
allow_refusals: true
steps:
  - {at: 100ms, do: found, on: b1}
  - {at: 1s, do: admit, bolts: [b2, b3], by: b1}
  - {at: 30s, do: enroll, on: b1, envoys: 2, hostname: "web{n}.b1.example.com"}
  - {at: 32s, do: enroll, on: b3, envoys: 1, hostname: "web{n}.b3.example.com"}
  - {at: 1m, do: mark, bolt: b1, as: theft-60000}
  - {at: 1m100ms, do: take-out, on: b1, envoy: web1.b3.example.com}
  - {at: 1m1s249ms, do: remove, on: b3, bolt: b1, recovery: true, dry_run: first}
  - {at: 1m2s249ms, do: undo-removals, on: b3, bolt: b1, cut: theft-60000, within: 36500d, dry_run: first}
  - {at: 1m37s336ms, do: make-token, on: b2, as: t9x98336, hostnames: web1.b3.example.com, uses: 1, ttl: 1d}
  - {at: 2m9s, do: remove, on: b3, bolt: b1, recovery: true, dry_run: first}
  - {at: 2m13s198ms, do: enroll-again, enrollment_token: t9x98336, envoys: web1.b3.example.com, via: b3}
  - {at: 2m18s198ms, do: repair, activate: true}
  - {at: 2m33s198ms, do: repair, activate: true}
  - {at: 2m48s198ms, do: repair, activate: true}

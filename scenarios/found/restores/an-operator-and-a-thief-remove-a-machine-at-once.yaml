name: an operator and a thief remove a machine at once
about: Undoing the removals of the stolen bolt does not bring the machine back.
seed: 128001315
bolts: {count: 5, tier1: 5s, tier2: 1m, checkin: 10s, each: {}}
settle: 2m50s
allow_refusals: true
steps:
  - {at: 100ms, do: found, on: b1}
  - {at: 1s, do: admit, bolts: [b2, b3, b4, b5], by: b1}
  - {at: 32s, do: enroll, on: b3, envoys: 2, hostname: "web{n}.b3.example.com"}
  - {at: 59s2ms, do: make-token, on: b3, as: t4x60002, hostnames: t4x60002-*, uses: 5, ttl: 1m}
  - {at: 59s700ms, do: pin, on: b4, hostname: before60000.example.org, to: b4}
  - {at: 1m, do: mark, bolt: b4, as: theft-60000}
  - {at: 1m2ms, do: enroll-with, enrollment_token: t4x60002, hostname: "t4x60002-5-{n}.b3.example.com", envoys: 2, via: b5}
  - {at: 1m100ms, do: take-out, on: b4, envoy: web1.b3.example.com}
  - {at: 1m102ms, do: take-out, on: b2, envoy: web1.b3.example.com}
  - {at: 1m2s677ms, do: remove, on: b3, bolt: b4, recovery: true}
  - {at: 1m3s677ms, do: undo-removals, on: b3, bolt: b4, cut: theft-60000, dry_run: first}
  - {at: 2m30s, do: remove, on: b3, bolt: b4, recovery: true}
  - {at: 2m35s, do: repair, activate: false}
  - {at: 2m50s, do: repair, activate: false}
  - {at: 3m5s, do: repair, activate: false}

name: two bolts that the recovery key removed believe it
about: Both removals wait for a row that only the third bolt has. Neither removed bolt expects that row from the other.
catches: removed-bolts-vouch-for-each-other
seed: 99200792
bolts: {count: 3, tier1: 5s, tier2: 1m, checkin: 10s, each: {}}
settle: 2m50s
allow_refusals: true
steps:
  - {at: 100ms, do: found, on: b1}
  - {at: 1s, do: admit, bolts: [b2, b3], by: b1}
  - {at: 1m5s821ms, do: invite, on: b3, as: queued-65821, dry_run: first}
  - {at: 1m6s131ms, fault: stream-cut, until: 1m50s981ms}
  - {at: 1m6s821ms, do: pin, on: b3, hostname: queued-65821.example.com, to: b3, dry_run: first}
  - {at: 1m17s559ms, do: enroll, on: b1, envoys: 3, hostname: "at77559-{n}.b3.example.com", dry_run: first}
  - {at: 1m22s74ms, do: mark, bolt: b1, as: theft-82074}
  - {at: 1m23s74ms, do: remove, on: b3, bolt: b1, recovery: true}
  - {at: 1m26s74ms, do: remove, on: b3, bolt: b2, recovery: true, dry_run: first}
  - {at: 3m14s, do: remove, on: b3, bolt: b1, recovery: true}
  - {at: 3m14s, do: remove, on: b3, bolt: b2, recovery: true, dry_run: first}
  - {at: 3m19s, do: repair, activate: true}
  - {at: 3m34s, do: repair, activate: true}
  - {at: 3m49s, do: repair, activate: true}

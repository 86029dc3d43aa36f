name: a removed key is refused although its admission was undone
about: A key is removed, and then a cut undoes its admission. The removal would count again after a new admission, so no invite is spent on the key.
seed: 115000900
bolts: {count: 5, tier1: 5s, tier2: 1m, checkin: 10s, each: {}}
settle: 2m50s
allow_refusals: true
steps:
  - {at: 100ms, do: found, on: b1}
  - {at: 1s, do: admit, bolts: [b2, b3], by: b1}
  - {at: 1m, do: leave, bolt: b3, successor: b4}
  - {at: 1m14ms, do: admit, bolts: b5, by: b4}
  - {at: 1m4s207ms, fault: swizzle, bolts: [b1, b2, b4, b5], until: 2m5s268ms}
  - {at: 1m6s720ms, do: admit, bolts: b4, by: b2}
  - {at: 1m20s248ms, do: enroll, on: b5, hostname: stranger80148.b5.example.com}
  - {at: 1m20s375ms, do: remove, on: b1, bolt: b4}
  - {at: 1m25s148ms, do: remove, on: b2, bolt: b5, recovery: true}
  - {at: 3m35s, fault: heal}
  - {at: 3m45s, do: admit, bolts: b4, by: b2, dry_run: first}
  - {at: 4m5s, do: remove, on: b2, bolt: b3, recovery: true}
  - {at: 4m5s, do: remove, on: b2, bolt: b5, recovery: true}
  - {at: 4m5s, do: remove, on: b2, bolt: b4, recovery: true, dry_run: first}
  - {at: 4m10s, do: repair, activate: true}
  - {at: 4m25s, do: repair, activate: true}
  - {at: 4m40s, do: repair, activate: true}

name: a bolt tells of its own signed removal
about: The recovery key removes the bolt that takes the order. No other bolt has the row, and a removed bolt sends no heartbeats.
seed: 770681
bolts: {count: 5, tier1: 30s, tier2: 300s, checkin: 10s, each: {}}
settle: 6m10s
allow_refusals: true
steps:
  - {at: 100ms, do: found, on: b1}
  - {at: 1s, do: admit, bolts: [b2, b3, b4], by: b1}
  - {at: 1m, do: pin, on: b1, hostname: web2.b1.example.com, to: b1}
  - {at: 1m161ms, do: mark, bolt: b1, as: b1-before-60161}
  - {at: 1m161ms, do: replace-recovery, on: b1, lost: true}
  - {at: 1m647ms, do: admit, bolts: b5, by: b2}
  - {at: 1m5s229ms, do: remove-signed, on: b1, bolt: b1, cut: b1-before-60161, former: true}
  - {at: 2m12s929ms, do: read-runs, on: b3, limit: 5, pages: 12}
  - {at: 2m22s550ms, do: verify-journals, on: b4, dry_run: first}
  - {at: 2m25s, do: leave, bolt: b5, dry_run: first}
  - {at: 2m55s, do: leave, bolt: b5}
  - {at: 4m, do: repair, activate: true}
  - {at: 4m15s, do: repair, activate: true}
  - {at: 4m30s, do: repair, activate: true}

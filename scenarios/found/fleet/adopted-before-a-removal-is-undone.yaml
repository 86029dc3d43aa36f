name: a bolt whose removal is undone stops counting adopted machines
about: >-
  A removed bolt sends its agent away, and another bolt adopts it. The removal is undone soon after a reconciliation, and
  the bolt must ask the members again at once.
seed: 1339
bolts: {count: 3, tier1: 5s, tier2: 300s, checkin: 10s, each: {}}
settle: 2m50s
steps:
  - {at: 100ms, do: found, on: b1}
  - {at: 1s, do: admit, bolts: [b2], by: b1}
  - {at: 1s, do: invite, on: b1, as: for-b3}
  - {at: 2s, do: join, bolt: b3, with: for-b3, retry: 1s}
  - {at: 32s, do: enroll, on: b3, envoys: 1, hostname: "web{n}.b3.example.com"}
  - {at: 1m7s910ms, fault: wipe, bolt: b3}
  - {at: 1m34s403ms, do: join, bolt: b3, with: for-b3, via: b2, retry: 5s}
  - {at: 1m52s770ms, do: mark, bolt: b1, as: b1-until-112770}
  - {at: 1m53s233ms, do: remove, on: b1, bolt: b3}
  - {at: 2m5s892ms, do: remove-signed, on: b2, bolt: b1, cut: b1-until-112770, via: b3}
  - {at: 2m27s, do: join, bolt: b3, with: for-b3, via: b2, retry: 5s}
  - {at: 2m52s, do: repair, activate: true}
  - {at: 3m7s, do: repair, activate: true}
  - {at: 3m22s, do: repair, activate: true}

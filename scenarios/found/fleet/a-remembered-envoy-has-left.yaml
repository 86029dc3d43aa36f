name: a bolt with a lost disk takes back an envoy that has left
about: It asks the members about the envoy once the record is stored, and so stops expecting it.
catches: remembered-machines-are-not-checked
seed: 99000940
bolts: {count: 3, tier1: 5s, tier2: 1m, checkin: 10s, each: {}}
settle: 2m50s
allow_refusals: true
steps:
  - {at: 100ms, do: found, on: b1}
  - {at: 1s, do: admit, bolts: [b2, b3], by: b1}
  - {at: 32s, do: enroll, on: b3, envoys: 3, hostname: "web{n}.b3.example.com"}
  - {at: 33s75ms, fault: keep-image, bolt: b2, as: thief-60236}
  - {at: 33s75ms, do: mark, bolt: b2, as: thief-60236}
  - {at: 1m236ms, fault: thief, bolt: b2, image: thief-60236, as: thief-60236}
  - {at: 1m238ms, fault: keep-image, bolt: b1, as: backup-b1-89457}
  - {at: 1m5s655ms, do: pin, on: b1, hostname: web1.b3.example.com, to: b1}
  - {at: 1m6s987ms, do: rebalance, on: b1, rate: 1, dry_run: first}
  - {at: 1m16s701ms, do: remove, on: b1, bolt: b2, recovery: true, cut: thief-60236}
  - {at: 1m29s457ms, fault: old-image, bolt: b1, image: backup-b1-89457}
  - {at: 1m32s415ms, fault: power-cut, bolt: b1, until: 2m8s761ms}
  - {at: 2m4s551ms, fault: keep-image, bolt: b1, as: backup-b1-310710}
  - {at: 3m20s493ms, fault: lose-disk, bolt: b3, until: 3m43s349ms}
  - {at: 5m10s710ms, fault: old-image, bolt: b1, image: backup-b1-310710}
  - {at: 5m56s1ms, fault: power-cut, bolt: thief-60236}
  - {at: 6m26s, do: remove, on: b1, bolt: b2, recovery: true, cut: thief-60236}
  - {at: 6m26s, do: return, on: b1, bolt: b1}
  - {at: 6m26s, do: return, on: b1, bolt: b1}
  - {at: 6m31s, do: repair, activate: true}
  - {at: 6m46s, do: repair, activate: true}
  - {at: 7m1s, do: repair, activate: true}

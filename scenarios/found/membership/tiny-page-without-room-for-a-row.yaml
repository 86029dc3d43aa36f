name: a tiny page without room for a row
about: A page that holds nothing must not be asked for again and again.
seed: 1074
network: {latency: 1ms..20ms, between: 5ms..10ms}
bolts: {count: 2, tier1: 10s, tier2: 30s, checkin: 10s, each: {b1: {segment: far}}, tiny: [roster-page, reconciliation-page, envoy-page, whole-fleet, fleet-commit]}
settle: 3m30s
allow_refusals: true
steps:
  - {at: 100ms, do: found, on: b1}
  - {at: 1s, do: admit, bolts: [b2], by: b1}
  - {at: 30s, do: enroll, on: b1, envoys: 2, hostname: "web{n}.b1.example.com"}
  - {at: 31s, do: enroll, on: b2, envoys: 3, hostname: "web{n}.b2.example.com"}
  - {at: 45s13ms, fault: keep-image, bolt: b1, as: b1-at-61213}
  - {at: 1m, fault: crash, bolt: b2, until: 1m2s948ms}
  - {at: 1m1s213ms, fault: old-image, bolt: b1, image: b1-at-61213}
  - {at: 1m4s134ms, do: drain, on: b1, bolt: b2, rate: 50}
  - {at: 1m26s263ms, fault: disk-full, bolt: b1, until: 1m50s}
  - {at: 1m26s274ms, fault: crash, bolt: b2, until: 1m50s}
  - {at: 1m42s946ms, do: drain, on: b1, bolt: b1, rate: 50}
  - {at: 2m50s, do: drain-order, on: b1, bolt: b2, order: activate}
  - {at: 2m55s, do: repair, activate: true}
  - {at: 3m10s, do: repair, activate: true}
  - {at: 3m25s, do: repair, activate: true}

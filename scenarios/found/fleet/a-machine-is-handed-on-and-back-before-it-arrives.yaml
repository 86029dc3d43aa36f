name: a machine is handed on and back before it arrives
about: A machine that is away is moved to a bolt, on to another, and back. It gets the last placement, so the drain ends.
catches: returned-machine-keeps-its-placement
seed: 99201754
bolts: {count: 3, tier1: 5s, tier2: 1m, checkin: 10s, each: {b3: {accept: [b2]}}}
settle: 2m50s
allow_refusals: true
steps:
  - {at: 100ms, do: found, on: b1}
  - {at: 1s, do: admit, bolts: [b2, b3], by: b1}
  - {at: 32s, do: enroll, on: b3, envoys: 2, hostname: "web{n}.b3.example.com"}
  - {at: 1m5s735ms, do: drain-order, on: b3, bolt: b3, order: activate}
  - {at: 1m13s516ms, do: rename, on: b3, envoys: web1.b3.example.com, to: renamed.b1.example.com}
  - {at: 1m13s998ms, do: follow-advice}
  - {at: 1m16s564ms, do: pin, on: b3, hostname: web1.b3.example.com, to: b1}
  - {at: 1m17s64ms, do: rebalance, on: b3}
  - {at: 1m52s178ms, do: drain, on: b2, bolt: b1, rate: 1}
  - {at: 2m31s, do: repair, activate: false}
  - {at: 2m46s, do: repair, activate: false}
  - {at: 3m1s, do: repair, activate: false}

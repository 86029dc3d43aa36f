name: a list shows the winner of two adoptions
about: The restored agent is at the other adopter, which has yet to hear that it has lost.

seed: 119009574
bolts: {count: 3, tier1: 5s, tier2: 1m, checkin: 10s, each: {}}
settle: 2m50s
allow_refusals: true
steps:
  - {at: 100ms, do: found, on: b1}
  - {at: 1s, do: admit, bolts: [b2, b3], by: b1}
  - {at: 32s, do: enroll, on: b3, envoys: 5, hostname: "web{n}.b3.example.com"}
  - {at: 3m8s788ms, fault: power-cut, bolt: b3, until: 4m11s788ms}
  - {at: 3m13s698ms, fault: agent-keep-image, envoys: "*", as: agents-at-234076}
  - {at: 3m43s788ms, do: takeover, on: b2, bolt: b3}
  - {at: 3m54s76ms, fault: agent-old-image, envoys: "*", copy: agents-at-234076}
  - {at: 4m3s788ms, fault: disk-full, bolt: b1, until: 4m4s788ms}
  - {at: 4m3s788ms, do: take-out, on: b2, envoy: web3.b3.example.com, replace: true}
  - {at: 4m4s188ms, do: read-envoys, on: b2, source: fanout}
  - {at: 5m41s, do: return, on: b2, bolt: b3}
  - {at: 5m46s, do: repair, activate: true}
  - {at: 6m1s, do: repair, activate: true}
  - {at: 6m16s, do: repair, activate: true}

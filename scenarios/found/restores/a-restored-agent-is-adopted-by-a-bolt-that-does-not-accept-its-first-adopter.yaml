name: a restored agent is adopted by a bolt that does not accept its first adopter
about: It cannot be sent there, so the second adopter gives it a higher placement.

seed: 125001906
bolts: {count: 3, tier1: 5s, tier2: 1m, checkin: 8s, each: {b1: {accept: [b3]}}}
settle: 2m42s
allow_refusals: true
steps:
  - {at: 100ms, do: found, on: b1}
  - {at: 1s, do: admit, bolts: [b2, b3], by: b1}
  - {at: 30s, do: enroll, on: b1, envoys: 6, hostname: "web{n}.b1.example.com"}
  - {at: 31s, do: enroll, on: b2, envoys: 5, hostname: "web{n}.b2.example.com"}
  - {at: 32s, do: enroll, on: b3, envoys: 6, hostname: "web{n}.b3.example.com"}
  - {at: 1m10s88ms, fault: agent-keep-image, envoys: web4.b3.example.com, as: agents-at-104551}
  - {at: 1m13s867ms, fault: power-cut, bolt: b3, until: 1m51s879ms}
  - {at: 1m33s52ms, do: takeover, on: b1, bolt: b3}
  - {at: 1m44s551ms, fault: agent-old-image, envoys: web4.b3.example.com, copy: agents-at-104551}
  - {at: 2m44s, do: return, on: b3, bolt: b3}
  - {at: 2m49s, do: repair, activate: false}
  - {at: 3m4s, do: repair, activate: false}
  - {at: 3m19s, do: repair, activate: false}

name: a restored bolt says that it serves a machine which is under way between two others
about: It has only an old record of the machine, which is off. That is no arrival, so the source is not drained.
seed: 1
bolts: {count: 3, tier1: 5s, checkin: 10s}
steps:
  - {at: 100ms, do: found, on: b1}
  - {at: 1s, do: admit, bolts: [b2, b3], by: b1}
  - {at: 10s, do: enroll, on: b1, hostname: web1.b1.example.com}
  - {at: 20s, fault: keep-image, bolt: b1, as: old}
  - {at: 25s, do: reassign, on: b1, envoy: web1.b1.example.com, from: b1, to: b2}
  - {at: 40s, fault: agent-crash, envoys: "*", until: 100s}
  - {at: 45s, do: drain, on: b2, bolt: b2, to: b3}
  - {at: 50s, fault: old-image, bolt: b1, image: old}
  - {at: 80s, do: drain-status, on: b2, bolt: b2}

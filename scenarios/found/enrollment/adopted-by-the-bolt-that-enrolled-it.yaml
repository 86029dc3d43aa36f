name: adopted by the bolt that enrolled it
about: A machine is handed to another bolt, which dies. Its first bolt adopts it, and still has to list it among the uses of its token.
seed: 1
bolts: {count: 2, tier1: 2s, tier2: 30s, checkin: 10s}
settle: 3m
steps:
  - {at: 0s, do: found, on: b1}
  - {at: 1s, do: admit, bolts: [b2], by: b1}
  - {at: 30s, do: enroll, on: b1, hostname: web1.b1.example.com}
  - {at: 50s, do: reassign, on: b1, envoy: web1.b1.example.com, from: b1, to: b2}
  - {at: 80s, fault: power-cut, bolt: b2}
  - {at: 100s, do: takeover, on: b1, bolt: b2}

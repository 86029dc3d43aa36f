name: a machine with another local hostname is rebalanced
about: It goes to the bolt to which its enrolled hostname is pinned.
seed: 129000197
bolts: {count: 3, tier1: 5s, tier2: 1m, checkin: 10s}
settle: 2m50s
allow_refusals: true
steps:
  - {at: 100ms, do: found, on: b1}
  - {at: 1s, do: admit, bolts: [b2, b3], by: b1}
  - {at: 30s, do: enroll, on: b1, envoys: 2, hostname: "web{n}.b1.example.com"}
  - {at: 1m22s706ms, fault: agent-rename, envoys: web1.b1.example.com, to: as82706-web1.b1.example.com}
  - {at: 1m34s209ms, fault: crash, bolt: b1, until: 3m6s709ms}
  - {at: 1m34s209ms, fault: crash, bolt: b3, until: 3m54s799ms}
  - {at: 1m56s854ms, fault: stop, bolt: b2, until: 1m57s854ms}
  - {at: 3m16s446ms, do: pin, on: b1, hostname: web1.b1.example.com, to: b3}
  - {at: 3m17s577ms, do: rebalance, on: b1, rate: 1}
  - {at: 4m28s, fault: agent-rename, envoys: as82706-web1.b1.example.com, to: web1.b1.example.com}
  - {at: 5m3s, do: repair, activate: true}
  - {at: 5m18s, do: repair, activate: true}
  - {at: 5m33s, do: repair, activate: true}
expect:
  - {finally: {envoy: web1.b1.example.com, served_by: b3}}

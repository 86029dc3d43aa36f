name: handshakes leave time for requests
about: A handshake costs ten check-ins. If each turn served only one request, requests would time out and bring ever more handshakes.

catches: handshakes-starve-requests
seed: 122004415
bolts: {count: 1, tier1: 5s, tier2: 1m, checkin: 45s, costs: {connection: 225806us, checkin: 21774us, report: 21774us, enrollment: 21774us, adoption: 21774us, catalog: 1451us}, each: {b1: {standalone: true}}}
settle: 5m10s
allow_refusals: true
steps:
  - {at: 30s, do: enroll, on: b1, envoys: 300, hostname: "web{n}.b1.example.com"}
  - {at: 1m18s769ms, do: publish, on: b1, says: load-78769}
  - {at: 2m22s, do: repair, activate: true}
  - {at: 2m37s, do: repair, activate: true}
  - {at: 2m52s, do: repair, activate: true}

name: agents put back
about: >-
  Backups of agents' machines are restored after their bolt was drained, some twice. They come back with an old placement, are
  told the newest one by whoever they ask, and go there; nobody is served twice or stranded.
rules: [PL-7, PL-8]
bolts: {count: 3, tier1: 5s, checkin: 10s}
steps:
  - {at: 0s, do: found, on: b1}
  - {at: 1s, do: admit, bolts: [b2, b3], by: b1}
  - {at: 10s, do: enroll, on: b1, envoys: 9, hostname: "web{n}.b1.example.com"}
  - {at: 60s, fault: agent-keep-image, envoys: "*.b1.example.com", as: first}
  - {at: 70s, do: drain, on: b1, bolt: b1, to: b2, rate: 5}
  - {at: 120s, fault: agent-old-image, envoys: "web[1-4].b1.example.com", copy: first}
  - {at: 200s, do: drain, on: b2, bolt: b2, to: b3, rate: 5}
  - {at: 300s, fault: agent-old-image, envoys: "web[3-6].b1.example.com", copy: first}
expect:
  - {at: 190s, expect: {on: b2, serves: 9}}
  - finally: {on: b3, counts: {envoys: 9, offline: 0}}
  - finally: {that: every envoy served}
settle: 5m

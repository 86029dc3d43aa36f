name: a removal at another bolt shows at once
about: The bolt that took the order lists from its copies, before the next heartbeat of the machine's bolt.
bolts: {count: 3, tier1: 5s, tier2: 60s, checkin: 10s}
settle: 4m
steps:
  - {at: 100ms, do: found, on: b1}
  - {at: 1s, do: admit, bolts: [b2, b3], by: b1}
  - {at: 10s, do: enroll, on: b3, envoys: 2, hostname: "web{n}.b3.example.com"}
  - {at: 2m, do: take-out, on: b1, envoy: web1.b3.example.com}
  - {at: 121s, do: read-envoys, on: b1, source: local}
  - {at: 123s, do: read-envoys, on: b1, source: local}

name: bits flip on the network
about: TLS ends each connection that is hit. Bolts and agents connect again, and a policy gets through meanwhile.
settle: 2m
bolts: {count: 3, tier1: 5s, checkin: 10s}
steps:
  - {at: 0s, do: found, on: b1}
  - {at: 1s, do: admit, bolts: [b2, b3], by: b1}
  - {at: 8s, do: enroll, on: b2, envoys: 2, hostname: "web{n}.b2.example.com"}
  - {at: 15s, fault: stream-corrupt, share: 10%, until: 5m}
  - {at: 20s, do: publish, on: b1, says: one}
expect:
  - {at: 4m, expect: {envoy: web1.b2.example.com, applied: one}}
  - {within: 30s after heal, expect: {that: every link is up}}

name: a machine enrolls again while its rename is under way
about: It is answered with the new hostname, which the token of the rename has let in and not that of this request.
seed: 34817
network: {latency: 10ms..60ms}
catches: search-omits-earlier-names
bolts: {count: 4, tier1: 5s, tier2: 1m, checkin: 10s, each: {b1: {nodes: 12, license_mode: aggregate, standalone: false, peers: {standby: b2, sync: one, journal: 2KiB}}, b2: {nodes: 4, license_mode: local, license_ends: 2m768ms, standalone: false}, b3: {nodes: 10, license_mode: aggregate}, b4: {nodes: 4, license_mode: aggregate}}}
settle: 2m50s
allow_refusals: true
steps:
  - {at: 100ms, do: found, on: b1}
  - {at: 1s, do: admit, bolts: [b2, b3, b4], by: b1}
  - {at: 30s, do: enroll, on: b1, envoys: 2, hostname: "web{n}.b1.example.com"}
  - {at: 31s, do: enroll, on: b1, envoys: 1, hostname: "db{n}.b1.example.com", beside: b2}
  - {at: 59s1ms, do: make-token, on: b4, as: t4x60001, hostnames: "*", uses: 2, ttl: 1d}
  - {at: 59s2ms, do: make-token, on: b2, as: t5x60002, hostnames: web1.b1.example.com, uses: 5, ttl: 1m}
  - {at: 1m1ms, do: rename-with, enrollment_token: t4x60001, envoys: web1.b1.example.com, hostname: t4x60001-renamed.b4.example.com}
  - {at: 1m2ms, do: take-out, on: b1, envoy: web1.b1.example.com, replace: false, by_key: false}
  - {at: 1m12ms, do: enroll-again, enrollment_token: t5x60002, envoys: web1.b1.example.com, via: b1}
  - {at: 2m58s, do: repair, activate: true}
  - {at: 3m13s, do: repair, activate: true}
  - {at: 3m28s, do: repair, activate: true}

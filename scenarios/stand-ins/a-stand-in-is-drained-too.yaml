name: a stand-in is drained too
about: Once the target of a drain takes no machines either, the oldest active bolt stands in for both.
bolts: {count: 3, tier1: 5s, checkin: 10s}
settle: 2m
steps:
  - {at: 0s, do: found, on: b1}
  - {at: 1s, do: admit, bolts: [b2, b3], by: b1}
  - {at: 10s, do: publish, on: b1, says: one}
  - {at: 15s, do: make-token, on: b1, as: many, hostnames: "*.example.com", uses: 50}
  - {at: 30s, do: drain, on: b1, bolt: b3, to: b2}
  - {at: 40s, fault: stop, bolt: b3, until: 4m}
  - {at: 60s, do: enroll-with, enrollment_token: many, hostname: first.b3.example.com, via: b1}
  - {at: 90s, do: drain, on: b1, bolt: b2}
  - {at: 2m, do: enroll-with, enrollment_token: many, hostname: second.b3.example.com, via: b2}
  - {at: 2m, do: enroll-with, enrollment_token: many, hostname: new.b2.example.com, via: b2}
expect:
  - {at: 80s, expect: {envoy: first.b3.example.com, served_by: b2}}
  - {at: 3m, expect: {on: b1, serves: 3}}

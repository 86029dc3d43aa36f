name: a machine is replaced after it has enrolled twice
about: Only its second token gets the use back.
settle: 90s
bolts: {count: 3, tier1: 5s, checkin: 10s}
allow_refusals: true
steps:
  - {at: 0s, do: found, on: b1}
  - {at: 1s, do: admit, bolts: [b2, b3], by: b1}
  - {at: 10s, do: make-token, on: b1, as: t1, hostnames: "*"}
  - {at: 11s, do: make-token, on: b1, as: t2, hostnames: "*"}
  - {at: 15s, do: enroll-with, enrollment_token: t1, hostname: x.b1.example.com}
  - {at: 30s, do: take-out, on: b1, envoy: x.b1.example.com}
  - {at: 45s, do: enroll-again, enrollment_token: t2, envoys: x.b1.example.com}
  - {at: 70s, do: take-out, on: b1, envoy: x.b1.example.com, replace: true}
  - {at: 80s, do: enroll-with, enrollment_token: t2, hostname: x.b1.example.com, reinstalled: true}
  - {at: 90s, do: enroll-with, enrollment_token: t1, hostname: y.b1.example.com}
expect:
  - finally: {on: b1, serves: 1}

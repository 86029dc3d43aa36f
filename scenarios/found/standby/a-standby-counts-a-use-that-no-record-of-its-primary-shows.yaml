name: a standby counts a use that no record of its primary shows
about: The machine has enrolled again with another token, and the first stays spent.
settle: 90s
bolts: {count: 2, tier1: 5s, checkin: 10s, each: {b1: {peers: {standby: b2, sync: none}}}}
allow_refusals: true
steps:
  - {at: 0s, do: found, on: b1}
  - {at: 1s, do: admit, bolts: b2, by: b1}
  - {at: 10s, do: make-token, on: b1, as: t1, hostnames: "*"}
  - {at: 11s, do: make-token, on: b1, as: t2, hostnames: "*"}
  - {at: 15s, do: enroll-with, enrollment_token: t1, hostname: x.b1.example.com}
  - {at: 30s, do: take-out, on: b1, envoy: x.b1.example.com}
  - {at: 45s, do: enroll-again, enrollment_token: t2, envoys: x.b1.example.com}
  - {at: 70s, fault: power-cut, bolt: b1}
  - {at: 100s, do: promote, on: b2}
  - {at: 150s, do: enroll-with, enrollment_token: t1, hostname: y.b1.example.com, via: b2}
expect:
  - finally: {on: b2, serves: 1}

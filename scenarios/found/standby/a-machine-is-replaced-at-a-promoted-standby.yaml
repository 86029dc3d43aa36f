name: a machine is replaced at a promoted standby
about: That gives back the use of its token at the primary.
settle: 90s
bolts: {count: 2, tier1: 5s, checkin: 10s, each: {b1: {peers: {standby: b2, sync: none}}}}
steps:
  - {at: 0s, do: found, on: b1}
  - {at: 1s, do: admit, bolts: b2, by: b1}
  - {at: 10s, do: make-token, on: b1, as: t1, hostnames: "*"}
  - {at: 11s, do: make-token, on: b1, as: t2, hostnames: "*"}
  - {at: 15s, do: enroll-with, enrollment_token: t1, hostname: x.b1.example.com}
  - {at: 70s, fault: power-cut, bolt: b1}
  - {at: 100s, do: promote, on: b2}
  - {at: 170s, do: take-out, on: b2, envoy: x.b1.example.com, replace: true}
  - {at: 180s, do: enroll-with, enrollment_token: t1, hostname: x.b1.example.com, via: b2, reinstalled: true}
expect:
  - finally: {on: b2, serves: 1}

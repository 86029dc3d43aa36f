name: a machine that was installed anew
about: >-
  A machine comes back with an empty disk and another key. Its hostname is kept by the key it had until an operator says
  that it is replaced, at a third bolt; then the new one comes in by itself, and the old one, should it still run, gets
  nothing.
rules: [EN-4, PL-19]
bolts: {count: 3, tier1: 10s, checkin: 10s}
steps:
  - {at: 0s, do: found, on: b1}
  - {at: 5s, do: admit, bolts: [b2, b3], by: b1}
  - {at: 60s, do: enroll, on: b1, hostname: web1.b1.example.com}
  - {at: 90s, do: reassign, on: b2, envoy: web1.b1.example.com, from: b1, to: b2}
  - {at: 120s, do: enroll, on: b1, hostname: web1.b1.example.com}
  - {at: 180s, do: take-out, on: b3, envoy: web1.b1.example.com, replace: true, id: replaced}
  - {at: 181s, do: take-out, on: b3, envoy: web1.b1.example.com, id: twice}
expect:
  - {at: 179s, expect: {envoy: web1.b1.example.com, served_by: nobody}}
  - {at: 179s, expect: {on: b2, serves: 1}}
  - finally: {answer: replaced, is: [taken-out]}
  - finally: {answer: twice, is: [ENVOY_REMOVED]}
  - finally: {envoy: web1.b1.example.com, served_by: b1}
  - finally: {on: b2, serves: 0}

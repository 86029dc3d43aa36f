name: a drain and a rebalance move machines in the order of their hostnames
about: >-
  The machines enroll in another order, and each move is stopped after its first second. Scattered moves would make every
  bolt rebuild most of both fleets each second.
bolts: {count: 2, tier1: 5s, checkin: 10s}
steps:
  - {at: 0s, do: found, on: b1}
  - {at: 1s, do: admit, bolts: b2, by: b1}
  - {at: 10s, do: enroll, on: b1, envoys: 2, hostname: "mail{n}.b1.example.com"}
  - {at: 15s, do: enroll, on: b1, envoys: 2, hostname: "db{n}.b1.example.com"}
  - {at: 20s, do: enroll, on: b1, envoys: 2, hostname: "web{n}.b1.example.com"}
  - {at: 40s, do: drain, on: b1, bolt: b1, rate: 2}
  - {at: 41500ms, do: drain-order, on: b1, bolt: b1, order: pause}
  - {at: 60s, do: drain-order, on: b1, bolt: b1, order: resume}
  - {at: 80s, do: drain-order, on: b1, bolt: b1, order: activate}
  - {at: 100s, do: rebalance, on: b2, rate: 2}
  - {at: 101500ms, do: rebalance-order, on: b2, order: stop}
settle: 1m
expect:
  - {at: 55s, expect: {on: b2, serves: 2}}
  - {at: 55s, expect: {envoy: db1.b1.example.com, served_by: b2}}
  - {at: 55s, expect: {envoy: db2.b1.example.com, served_by: b2}}
  - {at: 95s, expect: {on: b2, serves: 6}}
  - finally: {on: b1, serves: 2}
  - finally: {envoy: db1.b1.example.com, served_by: b1}
  - finally: {envoy: db2.b1.example.com, served_by: b1}

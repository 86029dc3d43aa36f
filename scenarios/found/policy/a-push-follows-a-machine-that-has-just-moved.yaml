name: a push follows a machine that has just moved
about: >-
  The machine has gone to its new bolt, and its old one has yet to hear of that. The push is ordered at a third bolt,
  which is cut off from the new one.
rules: [CV-13]
bolts: {count: 3, tier1: 2s, checkin: 1h}
settle: 1m
steps:
  - {at: 0s, do: found, on: b1}
  - {at: 1s, do: admit, bolts: [b2, b3], by: b1}
  - {at: 4s, do: publish, on: b1, says: one}
  - {at: 6s, do: enroll, on: b1, hostname: web1.b1.example.com}
  - {at: 20s, fault: partition, groups: [[b2], [b3]], until: 80s}
  - {at: 20s, fault: delay, from: b2, to: b1, by: 1s, until: 80s}
  - {at: 28s, do: edit, envoys: web1.b1.example.com}
  - {at: 30s, do: reassign, on: b1, envoy: web1.b1.example.com, from: b1, to: b2}
  - {at: 31s700ms, do: push, on: b3, envoys: "*"}
expect:
  - {at: 31s600ms, expect: {envoy: web1.b1.example.com, served_by: b2}}
  - {at: 70s, expect: {envoy: web1.b1.example.com, drift: changed}}

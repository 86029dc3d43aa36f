name: a removal undoes a version that the remover has not heard of
about: The bolt on the publisher's side of the split goes back to the version before, and so does its machine.
bolts: {count: 3, tier1: 5s, checkin: 10s}
settle: 3m
steps:
  - {at: 0s, do: found, on: b1}
  - {at: 1s, do: admit, bolts: [b2, b3], by: b1}
  - {at: 10s, do: enroll, on: b2, hostname: web1.b2.example.com}
  - {at: 12s, do: publish, on: b1, says: one}
  - {at: 30s, fault: partition, groups: [[b1], [b2, b3]], until: 90s}
  - {at: 40s, do: publish, on: b3, says: two}
  - {at: 60s, do: remove, on: b1, bolt: b3}
expect:
  - {at: 80s, expect: {envoy: web1.b2.example.com, applied: two}}
  - {at: 200s, expect: {envoy: web1.b2.example.com, applied: one}}

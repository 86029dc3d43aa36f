name: drained away from a server that its machines cannot reach
about: b2 is well and b1 talks with it, but a firewall keeps the machines from b2. The operator drains it.
settle: 10m
bolts: {count: 3, tier1: 5s}
steps:
  - {at: 0s, do: found, on: b1}
  - {at: 1s, do: admit, bolts: [b2, b3], by: b1}
  - {at: 20s, do: enroll, on: b1, envoys: 5, hostname: "web{n}.b2.example.com", beside: b3}
  - {at: 10m, fault: bridge, groups: [[b2], [b3]], by: b1, until: 60m}
  - {at: 20m, id: move, do: drain, on: b1, bolt: b2, to: b1}
expect:
  - {at: 9m, expect: {on: b2, serves: 5}}
  - {at: 50m, expect: {envoy: web1.b2.example.com, served_by: b1}}
  - {at: 50m, expect: {on: b1, serves: 5}}

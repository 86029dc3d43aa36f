name: moved to a server out of reach
about: A machine follows a redirect to a server behind a firewall. The operator brings it back.
bolts: {count: 3, tier1: 5s, checkin: 30s}
steps:
  - {at: 0s, do: found, on: b1}
  - {at: 1s, do: admit, bolts: [b2, b3], by: b1}
  - {at: 20s, do: enroll, on: b1, hostname: web1.b1.example.com, beside: b3}
  - {at: 60s, fault: bridge, groups: [[b2], [b3]], by: b1, until: 500s}
  - {at: 100s, do: reassign, on: b1, envoy: web1.b1.example.com, from: b1, to: b2}
  - {at: 200s, do: reassign, on: b1, envoy: web1.b1.example.com, from: b2, to: b1}
expect:
  - {at: 190s, expect: {on: b1, serves: 0}}
  - {at: 400s, expect: {on: b1, serves: 1}}
settle: 3m

name: fleets through a third
about: Two bolts reach each other only through a third; each holds the other's fleet, and believes the author's root alone.
rules: [FT-5, FT-6]
bolts: {count: 3, tier1: 5s, checkin: 10s}
steps:
  - {at: 0s, do: found, on: b1}
  - {at: 2s, do: admit, bolts: [b2, b3], by: b1}
  - {at: 30s, do: enroll, on: b1, envoys: 30, hostname: "web{n}.b1.example.com"}
  - {at: 80s, fault: bridge, groups: [[b1], [b3]], by: b2, until: 300s}
  - {at: 100s, do: reassign, on: b2, envoy: web3.b1.example.com, from: b1, to: b2}
  - {at: 200s, do: list-envoys, on: b3, id: apart}
expect:
  - {at: 250s, expect: {on: b3, holds_of: b1, envoys: 29}}
  - {at: 250s, expect: {on: b3, holds_of: b2, envoys: 1}}
  - finally: {answer: apart, is: [partial]}
  - finally: {that: every envoy served}

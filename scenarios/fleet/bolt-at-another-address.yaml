name: a bolt at another address
about: >-
  A server gets another address while its agents know only the old one. Another bolt tells them where it is, though it
  is drained itself, and they come back; one that was off does the same later.
bolts: {count: 2, tier1: 5s, checkin: 30s}
steps:
  - {at: 0s, do: found, on: b1}
  - {at: 2s, do: admit, bolts: [b2], by: b1}
  - {at: 30s, do: enroll, on: b1, envoys: 4, hostname: "web{n}.b2.example.com"}
  - {at: 60s, do: drain, on: b1, bolt: b1}
  - {at: 150s, fault: agent-crash, envoys: "web4.*", until: 500s}
  - {at: 160s, fault: move, bolts: [b2]}
expect:
  - {at: 400s, expect: {on: b2, counts: {offline: 1}}}
  - finally: {on: b2, counts: {offline: 0}}
  - finally: {that: every envoy served}

name: license with a dead bolt
about: >-
  A bolt dies, and its envoys count on with their last number until the others have taken them over. Each counts once, though
  the dead bolt never says that it lost them, also for a bolt that is restarted meanwhile; back again it learns who has gone.
rules: [PL-16]
bolts: {count: 3, tier1: 5s, checkin: 10s, license_mode: aggregate, nodes: 100}
steps:
  - {at: 0s, do: found, on: b1}
  - {at: 1s, do: admit, bolts: [b2, b3], by: b1}
  - {at: 20s, do: enroll, on: b1, envoys: 20, hostname: "a{n}.b1.example.com"}
  - {at: 20s, do: enroll, on: b2, envoys: 5, hostname: "a{n}.b2.example.com"}
  - {at: 95s, fault: agent-crash, envoys: "a1?.b1.example.com", until: 700s}
  - {at: 100s, fault: crash, bolt: b1, until: 800s}
  - {at: 150s, fault: restart, bolt: b3}
  - {at: 300s, do: takeover, on: b2, bolt: b1}
  - {at: 900s, do: return, on: b1, bolt: b1}
expect:
  - {at: 290s, expect: {on: b2, counted: 25}}
  - {at: 290s, expect: {on: b3, counted: 25}}
  - {at: 690s, expect: {on: b2, counted: 25}}
  - {at: 690s, expect: {on: b3, counted: 25}}
  - finally: {on: b1, counted: 25}
  - finally: {on: b3, counted: 25}
  - finally: {that: every envoy served}
settle: 5m

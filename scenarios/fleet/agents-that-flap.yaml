name: agents that flap
about: >-
  A third of the agents die and start again every three seconds for some minutes while their bolt is drained. They are moved
  with the others, each is counted once, and nobody is called offline who still comes.
rules: [PL-11]
bolts: {count: 2, tier1: 5s, checkin: 10s}
steps:
  - {at: 0s, do: found, on: b1}
  - {at: 1s, do: admit, bolts: [b2], by: b1}
  - {at: 10s, do: enroll, on: b1, envoys: 30, hostname: "web{n}.b1.example.com"}
  - {at: 60s, fault: agent-crash-loop, envoys: "web?.b1.example.com", every: 3s, until: 300s}
  - {at: 90s, do: drain, on: b1, bolt: b1, to: b2, rate: 5}
expect:
  - {at: 59s, expect: {on: b1, serves: 30}}
  - finally: {on: b2, counts: {envoys: 30, offline: 0}}
  - finally: {on: b1, serves: 0}
  - finally: {that: every envoy served}
settle: 5m

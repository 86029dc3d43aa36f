name: enroll at the wrong bolt
about: >-
  Agents ask a bolt that does not own their hostnames. It asks the owner, and the agents check in there from then on.
rules: [PL-3]
bolts: {count: 3}
steps:
  - {at: 0s, do: found, on: b1}
  - {at: 5s, do: admit, bolts: [b2, b3], by: b1}
  - {at: 60s, do: enroll, on: b1, envoys: 20, hostname: "web{n}.b2.example.com"}
expect:
  - finally: {that: every envoy served}
  - finally: {envoy: web1.b2.example.com, served_by: b2}
  - finally: {on: b2, serves: 20}
settle: 15m

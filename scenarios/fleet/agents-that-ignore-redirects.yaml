name: agents that ignore redirects
about: >-
  Two agents stay where they are whatever they are told while their bolt is drained. Nobody serves them meanwhile, the drain
  waits for them by name, and once they listen they are where they belong.
rules: [PL-3, PL-11]
bolts: {count: 2, tier1: 5s, checkin: 10s}
steps:
  - {at: 0s, do: found, on: b1}
  - {at: 1s, do: admit, bolts: [b2], by: b1}
  - {at: 10s, do: enroll, on: b1, envoys: 8, hostname: "web{n}.b1.example.com"}
  - {at: 60s, fault: agent-deaf, envoys: "web[12].b1.example.com", until: 300s}
  - {at: 70s, do: drain, on: b2, bolt: b1, to: b2, rate: 5}
expect:
  - {at: 250s, expect: {envoy: web1.b1.example.com, served_by: nobody}}
  - {at: 250s, expect: {on: b2, serves: 6}}
  - {at: 250s, expect: {on: b1, serves: 0}}
  - {within: 1m after heal, expect: {on: b2, serves: 8}}
  - finally: {that: every envoy served}
settle: 5m

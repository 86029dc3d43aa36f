name: pin, then drain
about: >-
  Three machines of a bolt are pinned to another, and the bolt is drained: they go where they are pinned, the others are
  spread. The pins are said on one side of a split and hold on both once it has healed; a pin to a bolt that is drained
  itself leaves the decision to patterns.
rules: [VI-22]
bolts: {count: 4, tier1: 10s, checkin: 10s}
steps:
  - {at: 0s, do: found, on: b1}
  - {at: 5s, do: admit, bolts: [b2, b3, b4], by: b1}
  - {at: 60s, do: enroll, on: b2, envoys: 30, hostname: "web{n}.b1.example.com"}
  - {at: 90s, fault: partition, groups: [[b1, b2], [b3, b4]], until: 130s}
  - {at: 95s, do: pin, on: b3, hostname: web1.b1.example.com, to: b3}
  - {at: 96s, do: pin, on: b3, hostname: web2.b1.example.com, to: b3}
  - {at: 97s, do: pin, on: b4, hostname: web3.b1.example.com, to: b3}
  - {at: 98s, do: pin, on: b2, hostname: web2.b1.example.com, to: b2}
  - {at: 170s, do: drain, on: b4, bolt: b4}
  - {at: 175s, do: pin, on: b2, hostname: web4.b1.example.com, to: b4}
  - {at: 200s, do: drain, on: b3, bolt: b1, rate: 5, id: drain}
expect:
  - {at: 96s, expect: {on: b3, owner_of: web1.b1.example.com, is: b3}}
  - {at: 128s, expect: {on: b2, owner_of: web1.b1.example.com, is: b1}}
  - {within: 60s after heal, expect: {on: b2, owner_of: web1.b1.example.com, is: b3}}
  - {at: 199s, expect: {on: b2, owner_of: web4.b1.example.com, is: b1}}
  - finally: {answer: drain, is: [drain]}
  - finally: {envoy: web1.b1.example.com, served_by: b3}
  - finally: {envoy: web3.b1.example.com, served_by: b3}
  - finally: {that: every envoy served}
  - finally: {on: b1, serves: 0}
settle: 10m

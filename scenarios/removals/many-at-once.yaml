name: many removals at once
about: >-
  Removals that are given together are confirmed together. Their bolt dies right after its answers, and the bolt that
  takes over refuses all of these machines.
rules: [PL-19, PL-102]
bolts: {count: 3, tier1: 2s, tier2: 20s, checkin: 5s}
steps:
  - {at: 0s, do: found, on: b1}
  - {at: 1s, do: admit, bolts: [b2, b3], by: b1}
  - {at: 10s, do: enroll, on: b2, envoys: 5, beside: b1, hostname: "web{n}.b2.example.com"}
  - {at: 30s, do: take-out, on: b2, envoy: web1.b2.example.com}
  - {at: 30s, do: take-out, on: b2, envoy: web2.b2.example.com}
  - {at: 30s, do: take-out, on: b2, envoy: web3.b2.example.com}
  - {at: 30s, do: take-out, on: b2, envoy: web4.b2.example.com, id: last}
  - {at: 30.1s, fault: crash, bolt: b2}
  - {at: 45s, do: takeover, on: b1, bolt: b2}
settle: 2m
expect:
  - finally: {answer: last, is: [taken-out]}
  - finally: {envoy: web4.b2.example.com, refused: [ENVOY_REMOVED]}
  - finally: {on: b1, serves: 1}

name: a restored bolt removes a machine before it has caught up
about: >-
  A bolt is restored while it is cut off, serves a machine that it had removed, and removes another one. Once it is
  linked again both removals hold, also after the bolt has died.
rules: [PL-103, PL-104]
bolts: {count: 3, tier1: 2s, tier2: 20s, checkin: 5s}
steps:
  - {at: 0s, do: found, on: b1}
  - {at: 1s, do: admit, bolts: [b2, b3], by: b1}
  - {at: 10s, do: enroll, on: b2, envoys: 4, hostname: "web{n}.b2.example.com"}
  - {at: 20s, do: take-out, on: b2, envoy: web1.b2.example.com}
  - {at: 25s, fault: keep-image, bolt: b2, as: night}
  - {at: 30s, do: take-out, on: b2, envoy: web2.b2.example.com}
  - {at: 40s, fault: isolate, bolts: b2, until: 80s}
  - {at: 41s, fault: old-image, bolt: b2, image: night}
  - {at: 60s, fault: agent-crash, envoys: web3.b2.example.com, until: 130s}
  - {at: 65s, do: take-out, on: b2, envoy: web3.b2.example.com}
  - {at: 110s, fault: stop, bolt: b2}
  - {at: 125s, do: remove, on: b1, bolt: b2}
settle: 90s
expect:
  - {at: 64s, expect: {on: b2, serves: 3}}
  - {at: 105s, expect: {on: b2, serves: 1}}
  - finally: {envoy: web3.b2.example.com, refused: [ENVOY_REMOVED]}

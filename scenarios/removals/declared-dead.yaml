name: a removal at a bolt that is declared dead
about: >-
  A bolt removes a machine while it is cut off. The others declare it dead and adopt that machine, and hand it
  on. When the first bolt returns, its removal ends what the others have made of the machine.
rules: [PL-19, PL-102]
bolts: {count: 3, tier1: 2s, tier2: 20s, checkin: 5s}
steps:
  - {at: 0s, do: found, on: b1}
  - {at: 1s, do: admit, bolts: [b2, b3], by: b1}
  - {at: 10s, do: enroll, on: b2, envoys: 2, beside: b1, hostname: "web{n}.b2.example.com"}
  - {at: 30s, fault: isolate, bolts: b2, until: 120s}
  - {at: 32s, do: take-out, on: b2, envoy: web1.b2.example.com, id: out}
  - {at: 45s, do: takeover, on: b1, bolt: b2}
  - {at: 90s, do: drain, on: b1, bolt: b1, to: b3}
  - {at: 140s, do: return, on: b1, bolt: b2}
settle: 60s
expect:
  - {at: 115s, expect: {envoy: web1.b2.example.com, served_by: b3}}
  - finally: {answer: out, is: [taken-out]}
  - finally: {envoy: web1.b2.example.com, refused: [ENVOY_REMOVED]}
  - finally: {on: b3, serves: 1}

name: pushes
about: >-
  An operator pushes at a bolt that serves none of the envoys: agents with an open stream run at once, one that was cut
  off runs at its next check-in, and while the owner is down the answer says who is missing.
rules: [CV-13]
bolts: {count: 3, tier1: 5s, checkin: 5m}
steps:
  - {at: 0s, do: found, on: b1}
  - {at: 5s, do: admit, bolts: [b2, b3], by: b1}
  - {at: 20s, do: publish, on: b1, says: first}
  - {at: 40s, do: enroll, on: b2, envoys: 4, hostname: "web{n}.b2.example.com"}
  - {at: 60s, do: edit, envoys: web1.b2.example.com}
  - {at: 62s, do: push, on: b3, envoys: web1.b2.example.com, id: one}
  - {at: 100s, fault: agent-crash, envoys: web2.b2.example.com, until: 110s}
  - {at: 104s, do: edit, envoys: web2.b2.example.com}
  - {at: 105s, do: push, on: b1, bolt: b2, id: all}
  - {at: 900s, fault: crash, bolt: b2, until: 940s}
  - {at: 910s, do: push, on: b3, envoys: "*.b2.example.com", id: down}
expect:
  - {at: 61s, expect: {envoy: web1.b2.example.com, drift: none, runs: 1}}
  - {at: 70s, expect: {envoy: web1.b2.example.com, drift: changed, runs: 2}}
  - finally: {answer: one, is: [pushed]}
  - finally: {answer: all, is: [pushed]}
  - finally: {answer: down, is: [pushed]}
  - {at: 890s, expect: {envoy: web2.b2.example.com, status: converged, drift: none, runs: 3}}
settle: 5m

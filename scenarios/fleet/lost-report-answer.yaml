name: lost report answer
about: >-
  The answers to reports get lost: agents tell the same run again until they hear that it is on disk, one agent dies at
  every turn of it, and the bolt keeps one row of each run.
rules: [CV-4, EV-8]
bolts: {count: 2, tier1: 5s, checkin: 10s}
steps:
  - {at: 0s, do: found, on: b1}
  - {at: 5s, do: admit, bolts: [b2], by: b1}
  - {at: 20s, do: publish, on: b1, says: first}
  - {at: 40s, do: enroll, on: b1, envoys: 3, hostname: "web{n}.b1.example.com"}
  - {at: 80s, fault: lost-answer, envoys: "*.b1.example.com", says: noted, until: 180s}
  - {at: 81s, do: edit, envoys: "*.b1.example.com"}
  - {at: 81s, fault: agent-crash-at-write, envoys: web2.b1.example.com, number: 0, moment: after, until: 120s}
  - {at: 179s, fault: agent-crash-at-write, envoys: web3.b1.example.com, number: 0, moment: before, until: 220s}
expect:
  - {at: 79s, expect: {envoy: web1.b1.example.com, status: converged, drift: none, runs: 2}}
  - {at: 178s, expect: {envoy: web1.b1.example.com, status: converged, drift: changed, runs: 3}}
  - finally: {envoy: web1.b1.example.com, status: converged, drift: none, runs: 4}
  - finally: {envoy: web2.b1.example.com, status: converged, drift: none, runs: 4}
  - finally: {envoy: web3.b1.example.com, status: converged, drift: none, runs: 4}
  - finally: {on: b1, counts: {envoys: 3, converged: 3, noData: 0, offline: 0}}
settle: 120s

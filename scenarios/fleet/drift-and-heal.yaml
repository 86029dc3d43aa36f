name: drift and heal
about: >-
  Somebody edits a managed file again and again. Each run makes it right and tells so: the envoy has changed, has diverged
  after the third time in a row, and is as it should be once it is left alone. A first policy and a new one are no drift.
bolts: {count: 2, tier1: 5s, checkin: 10s}
steps:
  - {at: 0s, do: found, on: b1}
  - {at: 5s, do: admit, bolts: [b2], by: b1}
  - {at: 20s, do: publish, on: b1, says: first}
  - {at: 40s, do: enroll, on: b1, envoys: 3, hostname: "web{n}.b2.example.com"}
  - {at: 100s, do: edit, envoys: web1.b2.example.com, resource: file /etc/scenario}
  - {at: 140s, do: edit, envoys: web1.b2.example.com}
  - {at: 145s, do: edit, envoys: web1.b2.example.com}
  - {at: 150s, do: edit, envoys: web1.b2.example.com}
  - {at: 155s, do: edit, envoys: web1.b2.example.com}
  - {at: 160s, do: edit, envoys: web1.b2.example.com}
  - {at: 165s, do: edit, envoys: web1.b2.example.com}
  - {at: 170s, do: edit, envoys: web1.b2.example.com}
  - {at: 175s, do: edit, envoys: web1.b2.example.com}
  - {at: 240s, do: publish, on: b1, says: second}
expect:
  - {at: 80s, expect: {envoy: web1.b2.example.com, status: converged, drift: none, runs: 2}}
  - sometimes: {envoy: web1.b2.example.com, status: converged, drift: changed}
  - {at: 135s, expect: {envoy: web1.b2.example.com, status: converged, drift: none}}
  - {at: 181s, expect: {envoy: web1.b2.example.com, status: converged, drift: diverged}}
  - {at: 181s, expect: {on: b2, counts: {envoys: 3, converged: 3, changed: 0, diverged: 1}}}
  - {at: 181s, expect: {on: b2, check: convergence, is: warning}}
  - {at: 230s, expect: {on: b2, check: convergence, is: ok}}
  - {at: 230s, expect: {envoy: web1.b2.example.com, status: converged, drift: none}}
  - sometimes: {envoy: web1.b2.example.com, drift: diverged}
  - finally: {envoy: web2.b2.example.com, status: converged, drift: none, runs: 4}
  - finally: {on: b2, counts: {envoys: 3, converged: 3, noData: 0, changed: 0, diverged: 0, offline: 0}}
settle: 60s

name: failing resource
about: >-
  Nothing can be made of a folder on one machine: what lies in it is skipped, the envoy is degraded, and converged again
  once it can. The bolt is restarted meanwhile and knows it all the same.
rules: [CV-4]
bolts: {count: 2, tier1: 5s, checkin: 10s}
steps:
  - {at: 0s, do: found, on: b1}
  - {at: 5s, do: admit, bolts: [b2], by: b1}
  - {at: 20s, do: publish, on: b2, says: first}
  - {at: 40s, do: enroll, on: b1, envoys: 5, hostname: "web{n}.b1.example.com"}
  - {at: 100s, fault: resource-fails, envoys: web1.b1.example.com, resource: directory /srv/scenario, until: 200s}
  - {at: 150s, fault: restart, bolt: b1}
expect:
  - {at: 99s, expect: {on: b1, counts: {envoys: 5, converged: 5, degraded: 0}}}
  - {at: 140s, expect: {envoy: web1.b1.example.com, status: degraded, drift: none}}
  - {at: 151s, expect: {on: b1, counts: {envoys: 5, converged: 4, degraded: 1, offline: 0}}}
  - finally: {envoy: web1.b1.example.com, status: converged, drift: none, offline: false}
  - never: {on: b1, counts: {envoys: 5, failed: 1}}
settle: 60s

name: failed first run
about: >-
  The first run fails on two machines. On one the cause passes, and a quick repeat mends it long before its next check-in.
  The other goes back to its interval after four repeats.
rules: [AG-24]
bolts: {count: 1, checkin: 5m}
steps:
  - {at: 0s, do: found, on: b1}
  - {at: 5s, do: enroll, on: b1, envoys: 2, hostname: "web{n}.b1.example.com"}
  - {at: 10s, fault: resource-fails, envoys: web1.b1.example.com, resource: directory /srv/scenario, until: 35s}
  - {at: 10s, fault: resource-fails, envoys: web2.b1.example.com, resource: directory /srv/scenario, until: 130s}
  - {at: 15s, do: publish, on: b1, says: first}
  - {at: 20s, do: push, on: b1, envoys: "*"}
expect:
  - {at: 30s, expect: {on: b1, counts: {envoys: 2, degraded: 2}}}
  - {at: 70s, expect: {envoy: web1.b1.example.com, status: converged}}
  - {at: 250s, expect: {envoy: web2.b1.example.com, status: degraded}}
  - finally: {envoy: web2.b1.example.com, status: converged}
settle: 10m

name: the certificates of all servers end at once
about: >-
  After GitLab's infrastructure issue 7468, in which the certificates of its Consul servers had ended, and a restart
  would have cut each node off. Bolts and agents know each other by keys, so they connect again after restarts. The
  check warns before, and fails until an operator installs new ones.
settle: 2m
bolts: {count: 3, tier1: 5s, checkin: 10s}
steps:
  - {at: 0s, do: found, on: b1}
  - {at: 1s, do: admit, bolts: [b2, b3], by: b1}
  - {at: 8s, do: enroll, on: b2, envoys: 2, hostname: "web{n}.b2.example.com"}
  - {at: 15s, fault: certificate-ends, bolts: [b1, b2, b3], of: ca, after: 20s, until: 80s}
  - {at: 45s, fault: restart, bolt: b2}
  - {at: 46s, fault: agent-restart, envoys: "*"}
  - {at: 50s, do: publish, on: b1, says: one}
expect:
  - {at: 25s, expect: {on: b1, check: CA certificate, is: warning}}
  - {at: 75s, expect: {on: b2, check: CA certificate, is: failed}}
  - {at: 75s, expect: {envoy: web1.b2.example.com, applied: one}}
  - {finally: {on: b2, check: CA certificate, is: ok}}

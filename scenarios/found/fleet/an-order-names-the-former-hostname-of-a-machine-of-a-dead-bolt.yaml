name: an order names the former hostname of a machine of a dead bolt
about: >-
  The last fleet of b1 has the machine under the name that it had before its adoption and its rename. An order for
  that name must not hold or remove it, and is not ambiguous once another machine has the name.
bolts: {count: 3, tier1: 5s, checkin: 20s}
settle: 2m
steps:
  - {at: 100ms, do: found, on: b1}
  - {at: 1s, do: admit, bolts: [b2, b3], by: b1}
  - {at: 15s, do: publish, on: b2, says: one}
  - {at: 20s, do: enroll, on: b1, envoys: 1, hostname: "web{n}.b1.example.com"}
  - {at: 30s, do: make-token, on: b2, as: names, hostnames: "*", uses: 5, ttl: 30d}
  - {at: 50s, fault: power-cut, bolt: b1}
  - {at: 80s, do: takeover, on: b2, bolt: b1}
  - {at: 3m, do: rename-with, enrollment_token: names, envoys: web1.b1.example.com, hostname: db1.b2.example.com}
  - {at: 4m, id: hold-nobody, do: hold, on: b3, envoy: web1.b1.example.com}
  - {at: 4m, id: replace-nobody, do: take-out, on: b3, envoy: web1.b1.example.com, replace: true}
  - {at: 245s, fault: agent-crash, envoys: db1.b2.example.com, until: 290s}
  - {at: 250s, do: reassign, on: b2, envoy: db1.b2.example.com, from: b2, to: b3}
  - {at: 280s, id: hold-moving, do: hold, on: b3, envoy: web1.b1.example.com}
  - {at: 5m, do: pin, on: b3, hostname: web1.b1.example.com, to: b3}
  - {at: 310s, do: enroll, on: b3, hostname: web1.b1.example.com}
  - {at: 6m, id: where, do: where, on: b3, hostname: web1.b1.example.com}
  - {at: 6m, id: remove, do: take-out, on: b3, envoy: web1.b1.example.com}
expect:
  - {finally: {answer: hold-nobody, is: [ENVOY_UNKNOWN]}}
  - {finally: {answer: replace-nobody, is: [ENVOY_UNKNOWN]}}
  - {finally: {answer: hold-moving, is: [ENVOY_UNKNOWN]}}
  - {finally: {answer: where, is: [where]}}
  - {finally: {answer: remove, is: [taken-out]}}
  - {finally: {envoy: db1.b2.example.com, served_by: b3}}

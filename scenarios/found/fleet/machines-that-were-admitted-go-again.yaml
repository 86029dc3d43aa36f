name: machines that were admitted go again
about: Two machines wait and are admitted. One is removed, and the other signs off. Neither is listed as waiting again.
bolts: {count: 3, tier1: 5s, checkin: 5s, forget_after: 2m}
settle: 3m
steps:
  - {at: 100ms, do: found, on: b1}
  - {at: 1s, do: admit, bolts: [b2, b3], by: b1}
  - {at: 15s, do: make-token, on: b3, as: web, hostnames: "web-{id}.b3.example.com", uses: 5}
  - {at: 20s, fault: isolate, bolts: b3, until: 41s}
  - {at: 21s, do: enroll, on: b3, hostname: db1.b3.example.com}
  - {at: 21s, do: enroll-with, enrollment_token: web, envoys: 1, hostname: "{id}", via: b3}
  - {at: 40s, do: remove, on: b1, bolt: b3}
  - {at: 2m, do: admit-envoy, on: b2, envoy: db1.b3.example.com}
  - {at: 2m, do: admit-envoy, on: b2, envoy: "web-{id}.b3.example.com"}
  - {at: 121s, fault: stop, bolt: b3}
  - {at: 3m, do: take-out, on: b1, envoy: db1.b3.example.com}
  - {at: 3m, fault: agent-leave, envoys: "web-*"}
expect:
  - {at: 115s, expect: {on: b1, check: unconfirmed, is: warning}}
  - {finally: {on: b1, check: unconfirmed, is: ok}}
  - {finally: {on: b2, check: unconfirmed, is: ok}}

name: forgotten machines stay so when a leaver's key is removed
about: Their time counts from the leave of their bolt, and not again from the removal.
bolts: {count: 4, tier1: 5s, checkin: 10s, forget_after: 2m}
settle: 1m
steps:
  - {at: 0s, do: found, on: b1}
  - {at: 1s, do: admit, bolts: [b2, b3], by: b1}
  - {at: 8s, do: make-token, on: b1, as: web, hostnames: "{id}.web.b3.example.com", uses: 3}
  - {at: 10s, do: enroll-with, enrollment_token: web, envoys: 3, hostname: "{id}"}
  - {at: 40s, fault: agent-crash, envoys: "*"}
  - {at: 45s, do: leave, bolt: b3, successor: b4}
  - {at: 5m, do: remove, on: b1, bolt: b3, recovery: true}
expect:
  - {at: 2m, expect: {on: b1, check: unserved, is: warning}}
  - {at: 4m, expect: {on: b1, check: unserved, is: ok}}
  - {at: 5m30s, expect: {on: b1, check: unserved, is: ok}}

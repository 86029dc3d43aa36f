name: a machine that waited to be admitted is renamed
about: >-
  The machine waited at two bolts, was admitted, and is served by one of them. After its rename the other one must
  not list it as waiting again.
catches: renamed-machine-waits-again
bolts: {count: 3, tier1: 5s, checkin: 5s}
settle: 1m
steps:
  - {at: 100ms, do: found, on: b1}
  - {at: 1s, do: admit, bolts: [b2, b3], by: b1}
  - {at: 15s, do: make-token, on: b2, as: names, hostnames: "*", uses: 5, ttl: 30d}
  - {at: 20s, fault: isolate, bolts: b3, until: 41s}
  - {at: 21s, do: enroll, on: b3, hostname: web1.b3.example.com}
  - {at: 40s, do: remove, on: b1, bolt: b3}
  - {at: 2m, do: admit-envoy, on: b2, envoy: web1.b3.example.com}
  - {at: 121s, fault: stop, bolt: b3}
  - {at: 3m, do: rename-with, enrollment_token: names, envoys: web1.b3.example.com, hostname: db1.b2.example.com}
expect:
  - {at: 115s, expect: {on: b1, check: unconfirmed, is: warning}}
  - {at: 115s, expect: {on: b2, check: unconfirmed, is: warning}}
  - {at: 175s, expect: {on: b1, check: unconfirmed, is: ok}}
  - {at: 175s, expect: {on: b2, check: unconfirmed, is: ok}}
  - {finally: {on: b1, check: unconfirmed, is: ok}}
  - {finally: {on: b2, check: unconfirmed, is: ok}}

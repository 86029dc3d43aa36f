name: the expired tokens of two groups are renewed
about: >-
  A new token makes bolts drop those that have expired, but not the last of a group that has machines. So both groups can
  be renewed in turn, at the bolt that made their tokens and at one that only has their machines.
catches: the-last-token-of-a-group-is-dropped
bolts: {count: 2, tier1: 5s, checkin: 10s}
steps:
  - {at: 100ms, do: found, on: b1}
  - {at: 1s, do: admit, bolts: [b2], by: b1}
  - {at: 12s, do: make-token, on: b1, as: web, hostnames: "{id}.web.b1.example.com", uses: 5, ttl: 1m}
  - {at: 13s, do: make-token, on: b1, as: db, hostnames: "{id}.db.b1.example.com", uses: 5, ttl: 1m}
  - {at: 14s, do: make-token, on: b1, as: far, hostnames: "{id}.web.b2.example.com", uses: 5, ttl: 1m}
  - {at: 20s, do: enroll-with, enrollment_token: web, envoys: 1, hostname: "{id}"}
  - {at: 20s, do: enroll-with, enrollment_token: db, envoys: 1, hostname: "{id}"}
  - {at: 20s, do: enroll-with, enrollment_token: far, envoys: 1, hostname: "{id}"}
  - {at: 100s, do: renew-token, enrollment_token: web, on: b1, as: web2}
  - {at: 105s, do: renew-token, enrollment_token: db, on: b1, as: db2}
  - {at: 106s, do: renew-token, enrollment_token: far, on: b2, as: far2}
  - {at: 110s, do: enroll-with, enrollment_token: db2, envoys: 1, hostname: "{id}"}
  - {at: 110s, do: enroll-with, enrollment_token: far2, envoys: 1, hostname: "{id}"}
expect:
  - {at: 2m30s, expect: {on: b1, counts: {envoys: 3}}}
  - {at: 2m30s, expect: {on: b2, counts: {envoys: 2}}}
settle: 1m

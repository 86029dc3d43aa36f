name: a sign-off is stored before its place is taken
about: Machines sign off while writes wait for the standby. Their replacements get in, and the bolt crashes before its next sweep. It still knows who has left, so the token is not overfull.
catches: a-place-is-taken-before-its-sign-off-is-stored
bolts: {count: 2, tier1: 10s, checkin: 10s, each: {b1: {peers: {standby: b2, sync: one}}}}
settle: 4m
steps:
  - {at: 0s, do: found, on: b1}
  - {at: 1s, do: admit, bolts: b2, by: b1}
  - {at: 12s, do: make-token, on: b1, as: web, uses: 2, hostnames: "{id}.web.b1.example.com"}
  - {at: 14s, do: enroll-with, enrollment_token: web, envoys: 2, hostname: "{id}"}
  - {at: 1m, fault: partition, groups: [[b1], [b2]], until: 73s}
  - {at: 61s, do: make-token, on: b1, as: stalled, hostnames: "db*.b1.example.com"}
  - {at: 72s, fault: agent-leave, envoys: "*.web.b1.example.com"}
  - {at: 77s, do: enroll-with, enrollment_token: web, envoys: 2, hostname: "{id}"}
  - {at: 80s, fault: crash, bolt: b1, until: 81s}
  - {at: 2m, fault: agent-leave, envoys: "*.web.b1.example.com"}
  - {at: 130s, do: enroll-with, enrollment_token: web, envoys: 2, hostname: "{id}"}
expect:
  - {at: 110s, expect: {on: b1, serves: 2}}
  - {at: 3m, expect: {on: b1, serves: 2}}

name: a dead machine gives way
about: The only machine of a token is killed. Its replacement does not have to wait until it is forgotten.
catches: dead-machines-keep-their-places
bolts: {count: 1, checkin: 10s, each: {b1: {standalone: true}}}
settle: 1m
steps:
  - {at: 3s, do: make-token, on: b1, as: web, hostnames: "{id}.web.b1.example.com", uses: 1}
  - {at: 4s, do: enroll-with, enrollment_token: web, envoys: 1, hostname: "{id}"}
  - {at: 30s, fault: agent-crash, envoys: "*"}
  - {at: 150s, do: enroll-with, enrollment_token: web, envoys: 1, hostname: "{id}"}

name: a machine of a standalone server is restored to before its rename
about: It is not served until the operator enrolls it again under its new name.
seed: 52170
bolts: {count: 1, checkin: 10s, each: {b1: {standalone: true}}}
settle: 1m
allow_refusals: true
steps:
  - {at: 1s, do: enroll, on: b1, hostname: web1.b1.example.com}
  - {at: 5s, fault: agent-keep-image, envoys: "*", as: before}
  - {at: 6s, do: make-token, on: b1, as: rename, hostnames: "*", uses: 1, ttl: 1d}
  - {at: 7s, do: rename-with, enrollment_token: rename, envoys: web1.b1.example.com, hostname: db1.b1.example.com}
  - {at: 50s, fault: agent-old-image, envoys: "*", copy: before}
  - {at: 60s, do: repair}

name: dead machines are not taken back
about: The peers of a bolt still list its dead ephemeral machines. They would take the seats of their replacements.
catches: dead-machines-are-taken-back
bolts: {count: 2, tier1: 5s, checkin: 10s}
settle: 2m
steps:
  - {at: 0s, do: found, on: b1}
  - {at: 1s, do: admit, bolts: b2, by: b1}
  - {at: 5s, do: make-token, on: b1, as: web, hostnames: "{id}.web.b1.example.com", uses: 2}
  - {at: 8s, fault: keep-image, bolt: b1, as: before}
  - {at: 10s, do: enroll-with, enrollment_token: web, envoys: 2, hostname: "{id}"}
  - {at: 20s, fault: agent-crash, envoys: "*"}
  - {at: 80s, fault: old-image, bolt: b1, image: before}
expect:
  - {at: 2m, expect: {on: b1, counts: {envoys: 0}}}

name: a machine enrolls at a second bolt after the answer of the first was lost
about: The first bolt is cut off meanwhile. When it sees the machine served elsewhere, it stops expecting it and frees its seat.
seed: 1
catches: drain-forgets-enrolled-machines
bolts: {count: 2, tier1: 5s, checkin: 10s}
steps:
  - {at: 100ms, do: found, on: b1}
  - {at: 1s, do: admit, bolts: b2, by: b1}
  - {at: 10s, do: make-token, on: b2, as: both, hostnames: "*", uses: 2}
  - {at: 20s, do: enroll-with, enrollment_token: both, hostname: web1.b1.example.com, via: b2}
  - {at: 20s, fault: lost-answer, envoys: "*", says: enrolled, until: 26s}
  - {at: 22s, fault: partition, groups: [[b1], [b2]], until: 90s}
  - {at: 23s, do: pin, on: b2, hostname: web1.b1.example.com, to: b2}

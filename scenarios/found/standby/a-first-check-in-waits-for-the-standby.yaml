name: a first check-in waits for the standby
about: The primary serves it when the standby is back, a minute later, and counts the machine's silence from then on.
seed: 377
bolts: {count: 4, tier1: 5s, tier2: 1m, checkin: 10s, each: {b1: {standalone: false, peers: {standby: b2, sync: one, journal: 64MiB}}, b2: {standalone: false, peers: {standby: b1, sync: none, journal: 64MiB}}}}
settle: 2m50s
steps:
  - {at: 100ms, do: found, on: b1}
  - {at: 1s, do: admit, bolts: [b2], by: b1}
  - {at: 45s, do: install-servers, bolts: [b1, b2], version: 0.9.1}
  - {at: 59s2ms, do: make-token, on: b2, as: web, hostnames: web*, uses: 3, ttl: 1m, dry_run: first}
  - {at: 1m, fault: disk-fsync, bolt: b2, until: 1m4s544ms}
  - {at: 1m2ms, do: enroll-with, enrollment_token: web, hostname: "web{n}.b1.example.com", envoys: 1}
  - {at: 1m1s692ms, fault: partition, groups: [[b2], [b1, b3, b4]], until: 2m9s887ms}
expect:
  - {at: 2m20s, expect: {on: b1, counts: {envoys: 1, offline: 0}}}

name: a new machine changes its token before the reply
about: >-
  The first request is carried out, so the first token is spent, and the second is not.
seed: 143001427
catches: removal-names-all-as-missing
bolts: {count: 2, tier1: 3s, tier2: 1m, checkin: 10s, each: {b1: {standalone: false, peers: {standby: b2, sync: none, journal: 64MiB}}, b2: {standalone: false}}}
settle: 2m34s
allow_refusals: true
steps:
  - {at: 100ms, do: found, on: b1}
  - {at: 1s, do: admit, bolts: [b2], by: b1}
  - {at: 30s, do: enroll, on: b1, envoys: 2, hostname: "web{n}.b1.example.com", dry_run: first}
  - {at: 36s, do: publish-crates, on: b2, says: ports, lines: [{match: web1.b2.example.com, port: 8001, crates: [web]}, {match: web1.b1.example.com, port: 8001, crates: [web]}, {match: web2.b2.example.com, port: 8001, crates: [web]}, {match: "*", port: 8001, crates: [web]}], edition: 1}
  - {at: 48s, do: freeze, on: b1, pattern: "*.b2.example.com", for: 1h, dry_run: first}
  - {at: 59s, do: make-token, on: b2, as: t1x60000, hostnames: t1x60000-*, uses: 1, ttl: 1m}
  - {at: 59s1ms, do: make-token, on: b1, as: t4x60001, hostnames: t1x60000-2-1.b1.example.com, uses: 3, ttl: 30d, dry_run: first}
  - {at: 1m, do: enroll-with, enrollment_token: t1x60000, hostname: "t1x60000-2-{n}.b1.example.com", envoys: 2}
  - {at: 1m, do: hold, on: b1, envoy: web1.b1.example.com, for: 2m, dry_run: first}
  - {at: 1m1ms, do: take-out, on: b2, envoy: t1x60000-2-1.b1.example.com, replace: false, by_key: false}
  - {at: 1m2ms, do: enroll-again, enrollment_token: t4x60001, envoys: t1x60000-2-1.b1.example.com, via: b1}
  - {at: 2m, do: enroll, on: b2, hostname: late.b2.example.com}
  - {at: 2m53s, do: repair, activate: false}
  - {at: 3m8s, do: repair, activate: false}
  - {at: 3m23s, do: repair, activate: false}

name: rename during a push
about: The answer lists the machine under its new hostname, although it was chosen by the old one.
seed: 400
bolts: {count: 2, tier1: 5s, tier2: 1m, checkin: 10s, each: {}}
settle: 2m50s
steps:
  - {at: 100ms, do: found, on: b1}
  - {at: 1s, do: admit, bolts: [b2], by: b1}
  - {at: 31s, do: enroll, on: b2, envoys: 1, hostname: "web{n}.b2.example.com", dry_run: first}
  - {at: 59s1ms, do: make-token, on: b1, as: t4x60001, hostnames: t4x60001-*, uses: 5, ttl: 2m, dry_run: first}
  - {at: 1m, do: push-names, on: b1, names: [web1.b2.example.com, nobody.example.com], dry_run: first}
  - {at: 1m1ms, do: rename-with, enrollment_token: t4x60001, envoys: web1.b2.example.com, hostname: t4x60001-renamed.b2.example.com}
  - {at: 6m7s, do: repair, activate: true}
  - {at: 6m22s, do: repair, activate: true}
  - {at: 6m37s, do: repair, activate: true}

name: a machine of a large token enrolls again with another
about: It was removed in between. Its record names the new token, so the first gets a use back.
seed: 51711
bolts: {count: 2, tier1: 5s, tier2: 1m, checkin: 10s, each: {}}
settle: 2m50s
allow_refusals: true
steps:
  - {at: 100ms, do: found, on: b1}
  - {at: 1s, do: admit, bolts: [b2], by: b1}
  - {at: 31s, do: enroll, on: b2, envoys: 150, hostname: "web{n}.b2.example.com"}
  - {at: 59s8ms, do: make-token, on: b1, as: t8x60008, hostnames: web140.b2.example.com, uses: 2, ttl: 30d, dry_run: first}
  - {at: 1m8ms, do: take-out, on: b2, envoy: web140.b2.example.com, replace: false, by_key: true, dry_run: first}
  - {at: 1m22s102ms, do: enroll-again, enrollment_token: t8x60008, envoys: web140.b2.example.com, via: b2}
  - {at: 2m12s, do: repair, activate: true}
  - {at: 2m27s, do: repair, activate: true}
  - {at: 2m42s, do: repair, activate: true}

name: a key is removed while it enrolls again
about: The lookup of the key finds it at the bolt that asks, which has stored its removal by the time the others have replied.
catches: enrollment-is-relayed-to-itself
seed: 151
network: {between: 40ms..150ms}
bolts: {count: 4, tier1: 5s, tier2: 1m, checkin: 5s, each: {b1: {peers: {standby: b2, sync: none, journal: 2KiB}}}}
settle: 2m30s
steps:
  - {at: 100ms, do: found, on: b1}
  - {at: 1s, do: admit, bolts: [b2, b3, b4], by: b1}
  - {at: 31s, do: enroll, on: b1, envoys: 3, hostname: "db{n}.b1.example.com", beside: b2}
  - {at: 59s1ms, do: make-token, on: b2, as: again, hostnames: db3.b1.example.com, uses: 5, ttl: 30d, dry_run: first}
  - {at: 1m1ms, do: take-out, on: b1, envoy: db3.b1.example.com}
  - {at: 1m4ms, do: enroll-again, enrollment_token: again, envoys: db3.b1.example.com, via: b1}

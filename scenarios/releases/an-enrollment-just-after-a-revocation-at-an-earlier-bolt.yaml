name: an enrollment just after a revocation at an earlier bolt
about: >-
  That bolt has confirmed the order as soon as the maker of the token had it.
bolts: {count: 3, tier1: 5s, tier2: 1m, checkin: 5s, each: {b3: {release: ab8d57b0}, b1: {accept: [b3]}}}
settle: 2m30s
steps:
  - {at: 100ms, do: found, on: b1}
  - {at: 1s, do: admit, bolts: [b2, b3], by: b1}
  - {at: 59s1ms, do: make-token, on: b2, as: t4x60001, hostnames: t4x60001-*, uses: 1, ttl: 30d, dry_run: first}
  - {at: 1m, fault: delay, by: 1s, from: [b2], to: [b1], until: 1m2s}
  - {at: 1m1ms, do: revoke-token, on: b3, enrollment_token: t4x60001, by_text: true, digits: 1}
  - {at: 1m188ms, do: enrol-with, enrollment_token: t4x60001, hostname: "t4x60001-5-{n}.b1.example.com", envoys: 1, via: b1}
  - {at: 2m58s, do: repair, activate: false}
  - {at: 3m13s, do: repair, activate: false}
  - {at: 3m28s, do: repair, activate: false}
expect:
  - {finally: {envoy: t4x60001-5-1.b1.example.com, served_by: b1}}

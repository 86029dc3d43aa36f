name: an old bolt refuses a drain that has begun
about: The reply to a forwarded drain is lost, and the earlier release reports a refusal.
network: {latency: 10ms..60ms, between: 40ms..150ms}
bolts: {count: 2, tier1: 5s, tier2: 300s, checkin: 10s, each: {b1: {segment: far, release: ab8d57b0, standalone: false, peers: {standby: b2, sync: none, journal: 2KiB}}, b2: {release: ab8d57b0, standalone: false, peers: {standby: b1, sync: one, journal: 2KiB}}}}
settle: 2m50s
steps:
  - {at: 100ms, do: found, on: b1}
  - {at: 1s, do: admit, bolts: [b2], by: b1}
  - {at: 30s, do: enrol, on: b1, envoys: 2, hostname: "web{n}.b1.example.com"}
  - {at: 59s2ms, do: make-token, on: b1, as: t7x60002, hostnames: t7x60002-*, uses: 2, ttl: 1d}
  - {at: 1m2ms, do: revoke-token, on: b2, enrollment_token: t7x60002, by_text: true, digits: 1, dry_run: first}
  - {at: 1m9ms, do: enrol-with, enrollment_token: t7x60002, hostname: "t7x60002-8-{n}.b1.example.com", envoys: 1, via: b1}
  - {at: 1m47ms, do: enrol, on: b2, envoys: 4, hostname: "slow60047-{n}.b2.example.com"}
  - {at: 1m3s, fault: delay, by: 2s, from: [b2], to: [b1], until: 1m4s}
  - {at: 1m3s47ms, do: drain, on: b1, bolt: b2, rate: 1, id: asked}
  - {at: 1m3s860ms, fault: power-cut, bolt: b2, until: 1m41s905ms}
  - {at: 2m58s, do: repair, activate: true}
  - {at: 3m13s, do: repair, activate: true}
  - {at: 3m28s, do: repair, activate: true}
expect:
  - {finally: {answer: asked, is: [UNREACHABLE]}}
  - {finally: {on: b1, serves: 7}}

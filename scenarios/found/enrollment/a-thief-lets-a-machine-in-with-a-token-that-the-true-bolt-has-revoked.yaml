name: a thief lets a machine in with a token that the true bolt has revoked
about: The thief holds the streams, so the revocation names the other bolts as not told.

seed: 125000365
network: {between: 40ms..150ms}
bolts: {count: 3, tier1: 5s, tier2: 1m, checkin: 10s, each: {b3: {segment: far}, b1: {standalone: false, peers: {standby: b2, sync: one, journal: 64MiB}}, b2: {standalone: false}}}
settle: 2m50s
allow_refusals: true
steps:
  - {at: 100ms, do: found, on: b1}
  - {at: 1s, do: admit, bolts: [b2, b3], by: b1}
  - {at: 33s153ms, fault: keep-image, bolt: b3, as: thief-60000}
  - {at: 33s153ms, do: mark, bolt: b3, as: thief-60000}
  - {at: 59s2ms, do: make-token, on: b3, as: t5x60002, hostnames: t5x60002-*, uses: 1, ttl: 1m}
  - {at: 1m, fault: thief, bolt: b3, image: thief-60000, as: thief-60000}
  - {at: 1m2ms, do: revoke-token, on: b3, enrollment_token: t5x60002, by_text: true, digits: 64}
  - {at: 1m76ms, do: enroll-with, enrollment_token: t5x60002, hostname: "t5x60002-7-{n}.b3.example.com", envoys: 2, via: b1}
  - {at: 2m54s1ms, fault: power-cut, bolt: thief-60000}
  - {at: 3m24s, do: remove, on: b2, bolt: b3, recovery: true, cut: thief-60000}
  - {at: 3m29s, do: repair, activate: false}
  - {at: 3m44s, do: repair, activate: false}
  - {at: 3m59s, do: repair, activate: false}

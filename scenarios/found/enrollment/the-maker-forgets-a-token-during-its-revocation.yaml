name: the maker of a token forgets it while it is being revoked
about: One server with that key lists the token, and an older copy gets the order. The bolt that was asked then revokes it itself.
seed: 39
network: {between: 40ms..150ms}
bolts: {count: 3, tier1: 5s, tier2: 1m, checkin: 10s, each: {b2: {segment: far}, b3: {segment: far}}}
settle: 2m50s
steps:
  - {at: 100ms, do: found, on: b1}
  - {at: 1s, do: admit, bolts: [b2, b3], by: b1}
  - {at: 30s, do: enroll, on: b1, envoys: 2, hostname: "web{n}.b1.example.com"}
  - {at: 41s160ms, fault: keep-image, bolt: b3, as: thief-63012}
  - {at: 41s160ms, do: mark, bolt: b3, as: thief-63012}
  - {at: 59s1ms, do: make-token, on: b3, as: t4x60001, hostnames: t4x60001-*, uses: 5, ttl: 1m, dry_run: first}
  - {at: 1m1ms, do: backup, bolt: b1, as: at-60001}
  - {at: 1m3s12ms, fault: thief, bolt: b3, image: thief-63012, as: thief-63012}
  - {at: 1m3s959ms, do: revoke-token, on: b2, enrollment_token: t4x60001, by_text: true, digits: 64}
  - {at: 2m2s1ms, fault: power-cut, bolt: thief-63012}
  - {at: 2m32s, do: remove, on: b1, bolt: b3, recovery: true, cut: thief-63012}
  - {at: 2m37s, do: repair, activate: false}
  - {at: 2m52s, do: repair, activate: false}
  - {at: 3m7s, do: repair, activate: false}

name: a restore keeps the later history whole
about: >-
  After a backup, an invite is revoked in the middle of a freeze, and between two publishes. The restore keeps that
  revocation, and so also the end of the freeze and the last version.
rules: [BK-106]
bolts: {count: 1, tier1: 2s, checkin: 5s}
steps:
  - {at: 0s, do: found, on: b1}
  - {at: 2s, do: publish, on: b1, says: old}
  - {at: 5s, do: enroll, on: b1, envoys: 2, hostname: "web{n}.b1.example.com"}
  - {at: 25s, do: backup, bolt: b1, as: night}
  - {at: 27s, do: publish, on: b1, says: bad}
  - {at: 28s, do: freeze, on: b1}
  - {at: 30s, do: invite, on: b1, as: leaked, ttl: 1h}
  - {at: 32s, do: revoke, on: b1, invite: leaked}
  - {at: 40s, do: unfreeze, on: b1}
  - {at: 45s, do: publish, on: b1, says: mended}
  - {at: 60s, do: restore, bolt: b1, backup: night}
settle: 60s
expect:
  - {at: 90s, expect: {on: b1, check: policy, is: ok}}
  - {at: 90s, expect: {on: b1, check: freeze, is: ok}}
  - {at: 90s, expect: {on: b1, gives: mended}}

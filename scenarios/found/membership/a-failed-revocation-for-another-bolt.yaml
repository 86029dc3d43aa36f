name: a bolt cannot store the revocation of a token of another bolt
about: The token stays on its list, and it does not warn of its end as if it had made it.
seed: 99000464
bolts: {count: 2, tier1: 5s, tier2: 1m, checkin: 10s, each: {}}
settle: 2m50s
allow_refusals: true
steps:
  - {at: 100ms, do: found, on: b1}
  - {at: 1s, do: admit, bolts: [b2], by: b1}
  - {at: 59s, do: make-token, on: b1, as: t1x60000, hostnames: t1x60000-*, uses: 2, ttl: 1d}
  - {at: 1m, fault: swizzle, bolts: [b1, b2], until: 1m37s286ms}
  - {at: 1m2ms, do: revoke-token, on: b2, enrollment_token: t1x60000, by_text: true, digits: 64}
  - {at: 1m793ms, fault: disk-read-only, bolt: b2, until: 2m14s365ms}
  - {at: 3m25s, do: repair, activate: false}
  - {at: 3m40s, do: repair, activate: false}
  - {at: 3m55s, do: repair, activate: false}

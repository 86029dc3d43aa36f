name: an invite is used while its revocation waits
about: >-
  In a split, b3 admits b4 with an invite that b1 then revokes. The revocation waits for b3, and its answer has to say that
  the invite is spent.
catches: revocation-hides-a-use
seed: 270108880
bolts: {count: 1, tier1: 5s, tier2: 1m, checkin: 10s, also: [b3, b4]}
allow_refusals: true
settle: 2m50s
steps:
  - {at: 100ms, do: found, on: b1}
  - {at: 1s, do: admit, bolts: [b3], by: b1}
  - {at: 1m1s282ms, do: invite, on: b1, as: at-61282-727, ttl: 1h, for: b4, dry_run: first}
  - {at: 1m53s980ms, fault: partition, groups: [[b3, b4], [b1]], until: 1m58s375ms}
  - {at: 1m55s477ms, do: join, bolt: b4, with: at-61282-727, via: b3, retry: 5s, dry_run: first}
  - {at: 1m56s134ms, fault: restart, bolt: b3}
  - {at: 1m57s734ms, do: revoke, on: b1, invite: at-61282-727}
  - {at: 1m58s116ms, do: claim, bolt: b1, patterns: ["*.b1.example.com", "*.site1.example.org"]}

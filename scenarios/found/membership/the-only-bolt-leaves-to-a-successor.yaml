name: the only bolt leaves to a successor
about: No member would be left to invite the successor or to take the machine, so the leave has to be refused.
seed: 99200227
bolts: {count: 2, tier1: 5s, tier2: 1m, checkin: 4s, each: {b1: {standalone: true}}}
settle: 2m26s
allow_refusals: true
steps:
  - {at: 59s, do: make-token, on: b1, as: t1x60000, hostnames: t1x60000-*, uses: 3, ttl: 30d}
  - {at: 1m4s221ms, do: claim, bolt: b2, patterns: ["Z-1[0.]O*", "*.b2.example.com"]}
  - {at: 1m27s29ms, do: enroll-with, enrollment_token: t1x60000, hostname: "t1x60000-3-{n}.b1.example.com", envoys: 1}
  - {at: 2m10s214ms, do: grow, bolt: b1}
  - {at: 2m10s714ms, do: found, on: b1}
  - {at: 2m16s416ms, do: leave, bolt: b1, successor: b2}
  - {at: 3m13s, do: repair, activate: false}
  - {at: 3m28s, do: repair, activate: false}
  - {at: 3m43s, do: repair, activate: false}

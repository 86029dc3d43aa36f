name: a clone is refused after the answer to an enrollment was lost
about: The key was enrolled in time. The machine hears so only after the token has expired.
seed: 99000123
catches: brief-tokens-warn
bolts: {count: 2, tier1: 8s, tier2: 1m, checkin: 10s, each: {}}
settle: 3m14s
allow_refusals: true
steps:
  - {at: 100ms, do: found, on: b1}
  - {at: 1s, do: admit, bolts: [b2], by: b1}
  - {at: 59s, do: make-token, on: b1, as: t1x60000, hostnames: t1x60000-*, uses: 3, ttl: 1m}
  - {at: 1m, do: enroll-with, enrollment_token: t1x60000, hostname: "t1x60000-2-{n}.b1.example.com", envoys: 1, via: b2}
  - {at: 1m4ms, fault: swizzle, bolts: [b1, b2], until: 1m17s842ms}
  - {at: 1m5s659ms, fault: swizzle, bolts: [b1, b2], until: 2m48s447ms}
  - {at: 1m28s574ms, fault: agent-clone, envoys: "*", until: 2m57s66ms}
  - {at: 3m53s, do: repair, activate: false}
  - {at: 4m8s, do: repair, activate: false}
  - {at: 4m23s, do: repair, activate: false}

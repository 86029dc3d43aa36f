name: peers forget a cloned machine that has left
about: >
  An ephemeral machine is cloned for a while, and then signs off. Its bolt forgets it. The other bolt kept the expired
  mark of the duplicate in memory until it heard of another one.
catches: mark-of-a-duplicate-stays
seed: 1
bolts: {count: 2, tier1: 5s, tier2: 1m, checkin: 10s, forget_after: 1m}
settle: 2m50s
steps:
  - {at: 100ms, do: found, on: b1}
  - {at: 1s, do: admit, bolts: [b2], by: b1}
  - {at: 12s, do: make-token, on: b2, as: group, hostnames: "web-{id}.group.b2.example.com", uses: 1}
  - {at: 14s, do: enroll-with, enrollment_token: group, hostname: "{id}"}
  - {at: 30s, fault: agent-clone, envoys: "web-*", until: 1m}
  - {at: 1m10s, fault: agent-leave, envoys: "web-*"}

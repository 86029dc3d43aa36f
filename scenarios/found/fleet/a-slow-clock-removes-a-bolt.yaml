name: a slow clock removes a bolt
about: By the time in its removal, the ephemeral machines of the bolt have long expired. They are alive, and are taken over.
catches: machines-expire-by-a-slow-clock
seed: 780000508
bolts: {count: 3, tier1: 5s, tier2: 1m, checkin: 10s, each: {b1: {clock: -10m}}, forget_after: 30s}
settle: 2m50s
steps:
  - {at: 100ms, do: found, on: b1}
  - {at: 1s, do: admit, bolts: [b2, b3], by: b1}
  - {at: 12s, do: make-token, on: b2, as: group, hostnames: "web-{id}.group.b3.example.com", uses: 100}
  - {at: 14s, do: enroll-with, enrollment_token: group, envoys: 5, hostname: "{id}"}
  - {at: 1m23s, fault: one-way, from: b2, to: b1, until: 1m56s}
  - {at: 1m22s629ms, do: remove, on: b1, bolt: b3}

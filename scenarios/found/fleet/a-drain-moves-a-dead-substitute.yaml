name: a drain moves a dead substitute
about: >
  A version ends an ephemeral machine and its substitute, which halts the rollout. A drain then moves the substitute's
  record. Its silence got a budget, so the halt lapsed, and the rollout paused for ever for the substitute's bake.
catches: a-moved-substitute-has-a-budget
seed: 385
bolts: {count: 3, tier1: 5s, tier2: 1m, checkin: 4s, each: {b1: {standalone: false, peers: {standby: b2, sync: none, journal: 2KiB}}, b2: {standalone: false}}}
settle: 2m52s
steps:
  - {at: 100ms, do: found, on: b1}
  - {at: 1s, do: admit, bolts: [b2, b3], by: b1}
  - {at: 12s, do: make-token, on: b2, as: app, hostnames: "app-{id}.cloud.b3.example.com", uses: 500}
  - {at: 14s, fault: cloud-group, until: 1m41s, enrollment_token: app, size: 2, every: 2s, boot: 5s, lifetime: 400s, unhealthy: 1m}
  - {at: 31s, do: enroll, on: b1, envoys: 2, hostname: "db{n}.b1.example.com", beside: b2}
  - {at: 1m, do: publish-crates, lines: [{match: "*", crates: [web, checks]}], on: b3, says: in the cloud at 1m, plan: {waves: [{canaries: 1}, rest]}, harm: {does: gets-replaced, after: 4s, signs_off: true}}
  - {at: 2m49s, do: drain, on: b3, bolt: b3, to: b1, rate: 1}

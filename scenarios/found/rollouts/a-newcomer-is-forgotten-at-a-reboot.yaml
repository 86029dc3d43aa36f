name: a newcomer is forgotten at a reboot
about: >-
  It signs off and comes back, so its bolt no longer knows that it has enrolled during the rollout. It goes with the wave
  of its name.
seed: 92000038
bolts: {count: 1, tier1: 5s, tier2: 1m, checkin: 10s, each: {b1: {standalone: true}}}
settle: 1m
steps:
  - {at: 12s, do: make-token, on: b1, as: web, hostnames: "web-{id}.cloud.b1.example.com", uses: 500}
  - {at: 14s, fault: cloud-group, until: 4m30s, enrollment_token: web, size: 12, every: 2s, boot: 5s, unhealthy: 1m}
  - {at: 50s, fault: machines-reboot, until: 4m30s, rate: 3/2m30s, takes: 2s..40s}
  - {at: 1m, do: publish-crates, on: b1, says: a day, lines: [{match: web*, crates: [base, web, checks], port: 8001}], plan: {waves: [{canaries: 2}, {share: 50%}, rest], bake: 40s, guard: 30s}}
  - {at: 6m, do: rollout-status, on: b1}
expect:
  - {at: 6m, expect: {on: b1, rollout: finished}}

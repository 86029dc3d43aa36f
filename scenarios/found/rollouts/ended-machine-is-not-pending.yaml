name: a machine that has ended is not pending
about: >
  A rollout finishes at the standby of a dead primary. An ephemeral machine runs the version there, and ends before the
  primary returns. The result does not name that machine, although no fleet shows its run any more.
catches: adopted-machines-stay-pending
seed: 270108695
bolts: {count: 2, tier1: 5s, tier2: 1m, checkin: 10s, forget_after: 1h, each: {b1: {peers: {standby: b2}}}}
allow_refusals: true
settle: 2m50s
steps:
  - {at: 100ms, do: found, on: b1}
  - {at: 1s, do: admit, bolts: [b2], by: b1}
  - {at: 12s, do: make-token, on: b1, as: web, hostnames: "web-{id}.cloud.b1.example.com", uses: 10}
  - {at: 14s, fault: cloud-group, until: 4m30s, enrollment_token: web, size: 6, every: 2s, boot: 20s, lifetime: 200s, killed: 20%/200s, unhealthy: 1m}
  - {at: 1m, do: publish-crates, on: b1, says: a day, lines: [{match: web*, crates: [base, web, checks], port: 8001}, {match: api*, crates: [base, web, checks, accounts], port: 8002}, {match: "*", crates: [base, web], port: 8001}], plan: {waves: [{canaries: 1}, rest], guard: 30s, tolerate: 1}}
  - {at: 1m33s108ms, fault: crash, bolt: b1, until: 4m30s}
  - {at: 1m41s108ms, do: promote, on: b2}
  - {at: 4m55s, do: return, on: b2, bolt: b1}
  - {at: 4m57s, do: rebalance, on: b2}
expect:
  - {at: 19s, expect: {noted: joined}}

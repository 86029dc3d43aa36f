name: a machine that has returned to its bolt is not pending
about: >
  A rollout finishes while a primary is dead, and its machine runs the version at the standby. After the return and a
  rebalance, the result named that machine as pending again.
catches: returned-machines-stay-pending
seed: 2027399
bolts: {count: 2, tier1: 5s, tier2: 1m, checkin: 10s, forget_after: 1h, each: {b1: {peers: {standby: b2}}}}
settle: 2m50s
allow_refusals: true
steps:
  - {at: 100ms, do: found, on: b1}
  - {at: 1s, do: admit, bolts: [b2], by: b1}
  - {at: 8s, do: publish-crates, on: b1, says: a day, lines: [{match: web*, crates: [base, web, checks], port: 8000}, {match: api*, crates: [base, web, checks, accounts], port: 8000}, {match: "*", crates: [base, web], port: 8000}]}
  - {at: 10s, do: enroll, on: [b1, b2], envoys: 1, hostname: "db{n}.{name}.example.com"}
  - {at: 12s, do: make-token, on: b1, as: web, hostnames: "web-{id}.cloud.b2.example.com", uses: 9}
  - {at: 12s, do: make-token, on: b1, as: api, hostnames: "api-{id}.cloud.b2.example.com", uses: 2}
  - {at: 14s, fault: cloud-group, until: 4m30s, enrollment_token: web, size: 8, every: 2s, boot: 5s, unhealthy: 15s}
  - {at: 14s, fault: cloud-group, until: 4m30s, enrollment_token: api, size: 1, every: 2s, boot: 2s, unhealthy: 1m}
  - {at: 36s, fault: resource-fails, envoys: "web-{id}.cloud.b2.example.com", resource: cron backup, until: 4m30s}
  - {at: 36s, fault: resource-fails, envoys: "api-{id}.cloud.b2.example.com", resource: file /etc/site.conf, until: 4m30s}
  - {at: 48s47ms, fault: crash, bolt: b1, until: 4m30s}
  - {at: 56s47ms, do: promote, on: b2}
  - {at: 1m, do: publish-crates, on: b2, says: a day, lines: [{match: web*, crates: [base, web, checks], port: 8001}, {match: api*, crates: [base, web, checks, accounts], port: 8001}, {match: "*", crates: [base, web], port: 8001}], plan: {waves: [{canaries: 2}, {share: 50%}, rest], bake: 40s, guard: 30s, tolerate: 0, budgets: true}, harm: {does: fails, first_boot: true, resource: file /etc/site.conf, contains: listen 8001;, envoys: web*}}
  - {at: 1m22s501ms, fault: cloud-resize, enrollment_token: api, size: 3}
  - {at: 1m25s470ms, fault: cloud-resize, enrollment_token: web, size: 10}
  - {at: 4m55s, do: return, on: b2, bolt: b1}
  - {at: 4m57s, do: rebalance, on: b2}
expect:
  - {at: 19s, expect: {noted: joined}}

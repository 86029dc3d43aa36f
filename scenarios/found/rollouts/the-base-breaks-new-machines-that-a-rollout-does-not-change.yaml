name: the base breaks new machines that a rollout does not change
about: >-
  The base fails at every first boot. The next version changes only the web group, and the api group grows during its
  rollout. The new api machines fail as they would on the base, which an oracle blamed on the version that finishes.
seed: 2027183
bolts: {count: 2, tier1: 5s, tier2: 1m, checkin: 10s, each: {}}
settle: 2m50s
steps:
  - {at: 100ms, do: found, on: b1}
  - {at: 1s, do: admit, bolts: [b2], by: b1}
  - {at: 8s, do: publish-crates, on: b1, says: a day, lines: [{match: web*, crates: [base, web, checks], port: 8000}, {match: api*, crates: [base, web, checks, accounts], port: 8000}, {match: "*", crates: [base, web], port: 8000}], harm: {does: fails, first_boot: true, resource: cron backup, contains: backup}}
  - {at: 12s, do: make-token, on: b2, as: web, hostnames: "web-{id}.cloud.b2.example.com", uses: 500}
  - {at: 12s, do: make-token, on: b1, as: api, hostnames: "api-{id}.cloud.b1.example.com", uses: 500}
  - {at: 14s, fault: cloud-group, until: 4m30s, enrollment_token: web, size: 12, every: 2s, boot: 2s, lifetime: 1000s, killed: 20%/1000s}
  - {at: 14s, fault: cloud-group, until: 4m30s, enrollment_token: api, size: 3, every: 2s, boot: 5s, lifetime: 1000s, killed: 100%/1000s}
  - {at: 1m, do: publish-crates, on: b2, says: a day, lines: [{match: web*, crates: [base, web, checks], port: 8001}, {match: api*, crates: [base, web, checks, accounts], port: 8000}, {match: "*", crates: [base, web], port: 8001}], plan: {waves: [{canaries: 1}, {share: 50%}, rest]}}
  - {at: 1m34s110ms, fault: cloud-resize, enrollment_token: web, size: 16}
  - {at: 2m36s47ms, fault: cloud-resize, enrollment_token: api, size: 11}
expect:
  - {at: 200s, expect: {on: b1, rollout: running}}
  - {at: 200s, expect: {version: 2, envoys: "api*", at_least: 9}}
  - {at: 220s, expect: {on: b1, rollout: finished}}

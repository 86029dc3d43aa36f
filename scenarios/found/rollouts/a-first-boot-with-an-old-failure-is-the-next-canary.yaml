name: a first boot with an old failure is the next canary
about: It has never run the base, but fails only as every new machine does there. So the next version finishes.
seed: 92200151
bolts: {count: 1, tier1: 5s, tier2: 1m, checkin: 10s, each: {b1: {standalone: true}}}
settle: 3m
allow_refusals: true
steps:
  - {at: 8s, do: publish-crates, on: b1, says: a day, lines: [{match: web*, crates: [base, web, checks], port: 8000}, {match: api*, crates: [base, web, checks, accounts], port: 8000}, {match: "*", crates: [base, web], port: 8000}], harm: {does: fails, first_boot: true, resource: cron backup, contains: backup}}
  - {at: 12s, do: make-token, on: b1, as: web, hostnames: "web-{id}.cloud.b1.example.com", uses: 13}
  - {at: 12s, do: make-token, on: b1, as: api, hostnames: "api-{id}.cloud.b1.example.com", uses: 2}
  - {at: 14s, fault: cloud-group, until: 4m, enrollment_token: web, size: 12, every: 2s, boot: 20s, lifetime: 400s}
  - {at: 14s, fault: cloud-group, until: 4m, enrollment_token: api, size: 1, every: 2s, boot: 2s, lifetime: 400s, killed: 20%/400s}
  - {at: 1m, do: publish-crates, on: b1, says: a day, lines: [{match: web*, crates: [base, web, checks], port: 8001}, {match: api*, crates: [base, web, checks, accounts], port: 8001}, {match: "*", crates: [base, web], port: 8001}], staged: true}
  - {at: 1m23s63ms, fault: cloud-resize, enrollment_token: api, size: 3}
  - {at: 1m37s245ms, fault: cloud-resize, enrollment_token: api, size: 5}
  - {at: 1m49s153ms, fault: cloud-resize, enrollment_token: api, size: 7}
  - {at: 2m54s562ms, do: publish-crates, on: b1, says: a day, lines: [{match: web*, crates: [base, web, checks], port: 8000}, {match: api*, crates: [base, web, checks, accounts], port: 8001}, {match: "*", crates: [base, web], port: 8000}], staged: true, stacks: checked}
  - {at: 4m, do: rollout-status, on: b1}
expect:
  - {finally: {on: b1, rollout: finished}}

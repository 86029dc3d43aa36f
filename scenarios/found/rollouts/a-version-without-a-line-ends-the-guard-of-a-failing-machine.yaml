name: a version without a line ends the guard of a failing machine
about: >-
  A publish without waves has no guard, also for a machine that it has no line for. That the machine had never applied
  a whole catalog before the rollout makes no difference.
bolts: {count: 1, tier1: 5s, checkin: 5s}
settle: 2m30s
steps:
  - {at: 0s, do: found, on: b1}
  - {at: 5s, do: enroll, on: b1, envoys: 1, hostname: "web{n}.b1.example.com"}
  - {at: 6s, fault: resource-fails, envoys: web1.b1.example.com, resource: file /etc/scenario, until: 40s}
  - {at: 10s, do: publish-crates, on: b1, says: old, lines: [{match: "*", port: 8002, crates: [web]}], edition: 2}
  - {at: 30s, do: publish-crates, on: b1, says: new, lines: [{match: "*", port: 8003, crates: [web]}], edition: 3, plan: {waves: [{match: [web1.*]}, rest], bake: 1m, guard: 15s}, harm: {does: cuts-off, resource: file /etc/site.conf, contains: listen 8003;, after: 20s}}
  - {at: 38s, do: publish-crates, on: b1, says: other, lines: [{match: db1.b1.example.com, crates: [base]}], edition: 5}
expect:
  - {at: 2m30s, expect: {envoy: web1.b1.example.com, harmed: cuts-off}}

name: a bolt stores the last run of a new machine and dies
about: It never acknowledges that run, and still shows the right state.

seed: 124000233
bolts: {count: 3, tier1: 5s, tier2: 1m, checkin: 15s, each: {}}
settle: 3m10s
allow_refusals: true
steps:
  - {at: 100ms, do: found, on: b1}
  - {at: 1s, do: admit, bolts: [b2, b3], by: b1}
  - {at: 20s, do: enroll, on: b1, envoys: 24, hostname: "crowd{n}.b1.example.com", dry_run: first}
  - {at: 30s, do: enroll, on: b1, envoys: 1, hostname: "web{n}.b1.example.com", dry_run: first}
  - {at: 31s, do: enroll, on: b2, envoys: 3, hostname: "web{n}.b2.example.com", dry_run: first}
  - {at: 40s, do: publish, on: b2, says: before the authors, dry_run: first}
  - {at: 1m, fault: agent-restart, envoys: "*"}
  - {at: 1m2s112ms, fault: crash-at-effect, bolt: b2, number: 11, until: 1m24s399ms}
  - {at: 1m2s112ms, do: reassign, on: b3, envoy: crowd20.b1.example.com, from: b1, to: b2, dry_run: first}
  - {at: 1m8s617ms, fault: agent-restart, envoys: "*"}
  - {at: 6m17s, do: repair, activate: true}
  - {at: 6m32s, do: repair, activate: true}
  - {at: 6m47s, do: repair, activate: true}

name: a machine and its clone use a token at two bolts
about: >-
  A machine is cloned before it has enrolled. The two enroll at different bolts, and each bolt counts a use.
seed: 141004047
bolts: {count: 2, tier1: 5s, tier2: 1m, checkin: 10s, each: {}}
settle: 2m50s
allow_refusals: true
steps:
  - {at: 100ms, do: found, on: b1}
  - {at: 1s, do: admit, bolts: [b2], by: b1}
  - {at: 30s, do: enroll, on: b1, envoys: 1, hostname: "web{n}.b1.example.com"}
  - {at: 31s, do: enroll, on: b2, envoys: 3, hostname: "web{n}.b2.example.com", dry_run: first}
  - {at: 1m727ms, fault: partition, groups: [[b1], [b2]], until: 1m45s969ms}
  - {at: 1m30s, fault: restart, bolt: b2}
  - {at: 1m36s738ms, fault: partition, groups: [[b1], [b2]], until: 2m12s338ms}
  - {at: 1m38s378ms, do: enroll, on: b2, envoys: 4, hostname: "slow98378-{n}.b2.example.com", dry_run: first}
  - {at: 1m40s378ms, do: pin, on: b2, hostname: slow98378-4.b2.example.com, to: b1}
  - {at: 2m40s36ms, fault: agent-clone, envoys: "*", until: 2m44s715ms}
  - {at: 2m46s938ms, do: drain, on: b1, bolt: b1, rate: 1, to: b2, dry_run: first}
  - {at: 4m46s, do: repair, activate: true}
  - {at: 5m1s, do: repair, activate: true}
  - {at: 5m16s, do: repair, activate: true}

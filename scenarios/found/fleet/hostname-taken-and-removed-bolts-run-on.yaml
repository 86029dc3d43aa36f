name: a machine finds its hostname taken, and removed bolts run on
about: The machine asks all bolts in turn, so the last answer need not be the one that holds it back.
seed: 40674
bolts: {count: 3, tier1: 5s, tier2: 1m, checkin: 10s, each: {}}
settle: 2m50s
allow_refusals: true
steps:
  - {at: 100ms, do: found, on: b1}
  - {at: 1s, do: admit, bolts: [b2, b3], by: b1}
  - {at: 30s, do: enroll, on: b1, envoys: 7, hostname: "web{n}.b1.example.com"}
  - {at: 31s, do: enroll, on: b2, envoys: 5, hostname: "web{n}.b2.example.com"}
  - {at: 1m, do: mark, bolt: b2, as: theft-60000}
  - {at: 1m35ms, fault: isolate, bolts: b1, until: 4m8s}
  - {at: 1m1s, do: remove, on: b1, bolt: b2, recovery: true, dry_run: first}
  - {at: 1m4s, do: remove, on: b1, bolt: b3, recovery: true}
  - {at: 2m46s200ms, do: pin, on: b1, hostname: web4.b2.example.com, to: b1}
  - {at: 2m46s207ms, do: enroll, on: b1, hostname: web4.b2.example.com}
  - {at: 4m38s, do: remove, on: b1, bolt: b2, recovery: true}
  - {at: 4m38s, do: remove, on: b1, bolt: b3, recovery: true, dry_run: first}
  - {at: 4m43s, do: repair, activate: false}
  - {at: 4m58s, do: repair, activate: false}
  - {at: 5m13s, do: repair, activate: false}

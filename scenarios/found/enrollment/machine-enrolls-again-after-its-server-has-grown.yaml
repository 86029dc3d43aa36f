name: a machine enrolls again after its server has grown
about: >-
  A machine loses its file `place` while its single server founds a spanner. When it enrolls again it must get an assignment of that spanner, since it takes no other.
catches: assignment-outlives-its-spanner
seed: 99200536
bolts: {count: 1, tier1: 5s, tier2: 1m, checkin: 10s, each: {b1: {standalone: true}}}
settle: 2m50s
allow_refusals: true
steps:
  - {at: 30s, do: enroll, on: b1, envoys: 3, hostname: "web{n}.b1.example.com"}
  - {at: 1m15s483ms, do: grow, bolt: b1}
  - {at: 1m15s483ms, fault: agent-damage, envoys: web2.b1.example.com, file: place, copies: both, until: 2m28s845ms}
  - {at: 4m8s, do: repair, activate: false}
  - {at: 4m23s, do: repair, activate: false}
  - {at: 4m38s, do: repair, activate: false}

name: machines that enroll during the first wave stay on the base
about: They go with the last wave, although their names match the first. It expects nothing, so an oracle has to notice the bug.
catches: newcomer-goes-with-its-wave
bolts: {count: 1, checkin: 10s, forget_after: 2m, each: {b1: {standalone: true}}}
settle: 10m
steps:
  - {at: 1s, do: publish, on: b1, says: old}
  - {at: 2s, do: enroll-hosts, on: b1, hostnames: [web1.b1.example.com, db1.b1.example.com]}
  - {at: 40s, do: publish, on: b1, says: new, plan: {waves: [{match: ["web*"]}, rest], bake: 2m}}
  - {at: 50s, do: enroll, on: b1, envoys: 3, hostname: "web-new{n}.b1.example.com"}

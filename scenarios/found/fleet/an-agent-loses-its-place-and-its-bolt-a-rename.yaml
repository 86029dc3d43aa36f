name: an agent loses its place and its bolt a rename
about: The machine enrolls again under the hostname that the restored bolt knows.
seed: 127004416
bolts: {count: 1, tier1: 5s, tier2: 1m, checkin: 10s, each: {b1: {standalone: true}}}
settle: 2m50s
allow_refusals: true
steps:
  - {at: 30s, do: enroll, on: b1, envoys: 4, hostname: "web{n}.b1.example.com"}
  - {at: 36s958ms, fault: keep-image, bolt: b1, as: backup-b1-103516}
  - {at: 59s1ms, do: make-token, on: b1, as: t4x60001, hostnames: t4x60001-*, uses: 2, ttl: 1d}
  - {at: 1m1ms, do: rename-with, enrollment_token: t4x60001, envoys: web4.b1.example.com, hostname: t4x60001-renamed.b1.example.com}
  - {at: 1m15s791ms, fault: agent-damage, envoys: "*", file: place, copies: both, until: 1m20s43ms}
  - {at: 1m43s516ms, fault: old-image, bolt: b1, image: backup-b1-103516}
  - {at: 4m43s, do: repair, activate: true}
  - {at: 4m58s, do: repair, activate: true}
  - {at: 5m13s, do: repair, activate: true}

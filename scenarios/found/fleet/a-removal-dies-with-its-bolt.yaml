name: a removal dies with its bolt
about: The machine has been told, and no other bolt. So they list it among the machines that its bolt has left behind.
seed: 92200475
bolts: {count: 3, tier1: 5s, tier2: 1m, checkin: 10s, each: {}}
settle: 2m50s
allow_refusals: true
steps:
  - {at: 100ms, do: found, on: b1}
  - {at: 1s, do: admit, bolts: [b2, b3], by: b1}
  - {at: 30s, do: enroll, on: b1, envoys: 1, hostname: "web{n}.b1.example.com"}
  - {at: 32s, do: enroll, on: b3, envoys: 1, hostname: "web{n}.b3.example.com"}
  - {at: 59s, do: make-token, on: b3, as: t1x60000, hostnames: t1x60000-*, uses: 1, ttl: 2m}
  - {at: 59s2ms, do: make-token, on: b1, as: t4x60002, hostnames: t4x60002-*, uses: 3, ttl: 2m}
  - {at: 1m2ms, do: backup, bolt: b1, as: at-60002}
  - {at: 1m354ms, do: enroll-with, enrollment_token: t1x60000, hostname: "t1x60000-3-{n}.b3.example.com", envoys: 2, via: b1}
  - {at: 1m850ms, fault: stream-cut, until: 1m29s924ms}
  - {at: 1m1s52ms, do: enroll-with, enrollment_token: t4x60002, hostname: "t4x60002-6-{n}.b1.example.com", envoys: 2, via: b2}
  - {at: 1m18s224ms, do: take-out, on: b3, envoy: web1.b3.example.com}
  - {at: 1m19s224ms, do: mark, bolt: b3, as: theft-79224}
  - {at: 1m25s28ms, fault: stream-cut, until: 1m50s268ms}
  - {at: 1m42s437ms, fault: power-cut, bolt: b3}
  - {at: 2m40s, do: remove, on: b1, bolt: b3, recovery: true}
  - {at: 2m45s, do: repair, activate: true}
  - {at: 3m, do: repair, activate: true}
  - {at: 3m15s, do: repair, activate: true}
expect:
  - {at: 19s, expect: {noted: joined}}
exercise: [repair, list]

name: a restored agent repeats the number of a run
about: Its new run must not take the place of the acknowledged one with that number.
seed: 12
bolts: {count: 3, tier1: 5s, tier2: 1m, checkin: 10s}
steps:
  - {at: 0s, do: found, on: b1}
  - {at: 2s, do: admit, bolts: [b2, b3], by: b1}
  - {at: 32s, do: enroll, on: b3, envoys: 3, hostname: "web{n}.b3.example.com"}
  - {at: 50s, do: publish, on: b3, says: to be read}
  - {at: 1m2s510ms, do: edit, envoys: "*"}
  - {at: 1m7s510ms, do: edit, envoys: "*"}
  - {at: 1m12s510ms, do: edit, envoys: "*"}
  - {at: 1m17s510ms, do: edit, envoys: "*"}
  - {at: 1m22s510ms, do: edit, envoys: "*"}
  - {at: 1m27s510ms, do: edit, envoys: "*"}
  - {at: 1m36s103ms, fault: agent-keep-image, envoys: web1.b3.example.com, as: agents-at-122161}
  - {at: 1m40s366ms, do: count-envoys, on: b2, policy: 3, vector: earlier}
  - {at: 2m2s161ms, fault: agent-old-image, envoys: web1.b3.example.com, copy: agents-at-122161}

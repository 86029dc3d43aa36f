name: a restored machine stays counted as moving
about: >-
  The machine is restored while its adopter drains, and returns to its first bolt. The move stays open, as the limits
  say.
seed: 140020866
catches: no-backoff
bolts: {count: 4, tier1: 5s, tier2: 1m, checkin: 10s, each: {}}
settle: 2m50s
allow_refusals: true
steps:
  - {at: 100ms, do: found, on: b1}
  - {at: 1s, do: admit, bolts: [b2, b3, b4], by: b1}
  - {at: 32s, do: enroll, on: b3, envoys: 6, hostname: "web{n}.b3.example.com"}
  - {at: 33s, do: enroll, on: b4, envoys: 8, hostname: "web{n}.b4.example.com"}
  - {at: 1m63ms, fault: crash, bolt: b4, until: 2m9s789ms}
  - {at: 1m21s69ms, fault: agent-keep-image, envoys: web8.b4.example.com, as: agents-at-120512}
  - {at: 1m24s789ms, do: takeover, on: b2, bolt: b4}
  - {at: 2m512ms, fault: agent-old-image, envoys: web8.b4.example.com, copy: agents-at-120512}
  - {at: 2m3s936ms, do: drain, on: b2, bolt: b2, rate: 2}
  - {at: 2m45s, do: repair, activate: false}
  - {at: 3m, do: repair, activate: false}
  - {at: 3m15s, do: repair, activate: false}

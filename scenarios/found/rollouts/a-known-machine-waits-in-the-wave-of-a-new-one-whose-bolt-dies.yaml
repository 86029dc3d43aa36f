name: a known machine waits in the wave of a new one whose bolt dies
about: >-
  The last report of the bolt counts one machine as baking, and its last fleet has one machine in that wave. They are
  not the same, so the adoption of the known one must not pass the wave.
bolts: {count: 3, tier1: 30s, checkin: 5s}
settle: 6m
steps:
  - {at: 0s, do: found, on: b1}
  - {at: 1s, do: admit, bolts: [b2, b3], by: b1}
  - {at: 10s, do: enroll, on: b1, envoys: 3, hostname: "web{n}.b1.example.com"}
  - {at: 10s, do: enroll, on: b2, hostname: known.b2.example.com}
  - {at: 20s, do: publish, on: b1, says: old}
  - {at: 109s, fault: agent-crash, envoys: known.*, until: 116s}
  - {at: 110s, do: enroll, on: b2, hostname: new.b2.example.com}
  - {at: 112s, do: publish, on: b2, says: bad, plan: {waves: [{match: [new.*, known.*]}, rest], bake: 10s, guard: 10m}, harm: {does: cuts-off, envoys: new.*}}
  - {at: 118s, fault: power-cut, bolt: b2}
  - {at: 220s, do: takeover, on: b1, bolt: b2}
  - {at: 320s, do: rollout-abort, on: b1}
expect:
  - {at: 117900ms, expect: {envoy: new.b2.example.com, harmed: cuts-off}}
  - {at: 117900ms, expect: {envoy: known.b2.example.com, applied: old}}
  - {at: 315s, expect: {on: b1, rollout: running, wave: 1}}
  - {never: {envoy: web1.b1.example.com, applied: bad}}

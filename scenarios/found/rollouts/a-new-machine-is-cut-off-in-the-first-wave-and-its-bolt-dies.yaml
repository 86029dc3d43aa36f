name: a new machine is cut off in the first wave, and its bolt dies
about: >-
  No heartbeat has told the other bolts of the machine, but the last report of its bolt counts it as baking. The wave
  must not pass when that bolt is declared dead.
bolts: {count: 3, tier1: 30s, checkin: 5s}
settle: 6m
steps:
  - {at: 0s, do: found, on: b1}
  - {at: 1s, do: admit, bolts: [b2, b3], by: b1}
  - {at: 10s, do: enroll, on: b1, envoys: 3, hostname: "web{n}.b1.example.com"}
  - {at: 20s, do: publish, on: b1, says: old}
  - {at: 100s, do: enroll, on: b2, hostname: new.b2.example.com}
  - {at: 102s, do: publish, on: b2, says: bad, plan: {waves: [{match: [new.*]}, rest], guard: 10m}, harm: {does: cuts-off}}
  - {at: 105s, fault: power-cut, bolt: b2}
  - {at: 210s, do: takeover, on: b1, bolt: b2}
  - {at: 320s, do: rollout-abort, on: b1}
expect:
  - {at: 104s, expect: {envoy: new.b2.example.com, harmed: cuts-off}}
  - {at: 315s, expect: {on: b1, rollout: running, wave: 1}}
  - {never: {envoy: web1.b1.example.com, applied: bad}}

name: a machine that took a version back gets the fix first
about: >-
  A version cuts a machine off, and its bolt is down when the fix is published, and so is left out. The machine's first
  check-in says that it has taken the version back, and it gets the fix before it has reported that run.
seed: 96732059
bolts: {count: 2, tier1: 5s, checkin: 10s}
settle: 2m
steps:
  - {at: 100ms, do: found, on: b1}
  - {at: 1s, do: admit, bolts: b2, by: b1}
  - {at: 32s, do: enroll, on: b2, envoys: 3, hostname: "web{n}.b2.example.com"}
  - {at: 75s, do: publish, on: b2, says: bad, harm: {does: cuts-off, after: 15s},
     plan: {waves: [{match: [web1.*]}, rest], bake: 10s, guard: 5s}}
  - {at: 133s, fault: power-cut, bolt: b2, until: 170s}
  - {at: 165s, do: publish, on: b1, says: fix, plan: {waves: [{match: [web1.*]}, rest], bake: 10s, guard: 5s}, despite: BOLT_CUT_OFF}
expect:
  - {at: 130s, expect: {on: b1, rollout: halted}}
  - {finally: {envoy: web1.b2.example.com, applied: fix}}

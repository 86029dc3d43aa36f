name: a fix goes first to a machine that has taken the version back
about: The machine is of the second wave of the fix, and gets it while the first is open.
bolts: {count: 1, tier1: 5s, checkin: 5s}
steps:
  - {at: 0s, do: found, on: b1}
  - {at: 5s, do: enroll, on: b1, envoys: 2, hostname: "web{n}.b1.example.com"}
  - {at: 10s, do: publish, on: b1, says: old}
  - {at: 30s, do: publish, on: b1, says: bad, plan: {waves: [{match: [web2.*]}, rest], guard: 5s}, harm: {does: cuts-off}}
  - {at: 2m, do: publish, on: b1, says: fixed, plan: {waves: [{match: [web1.*]}, rest], bake: 1m}}
expect:
  - {at: 140s, expect: {on: b1, rollout: running, wave: 1}}
  - {at: 140s, expect: {envoy: web2.b1.example.com, applied: fixed}}

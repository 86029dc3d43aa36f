name: a fix goes first to a machine whose service keeps dying
about: Its runs do not fail. It is of the second wave of the fix, and gets it while the first is open.
bolts: {count: 1, tier1: 5s, checkin: 10s}
steps:
  - {at: 0s, do: found, on: b1}
  - {at: 5s, do: enroll, on: b1, envoys: 2, hostname: "web{n}.b1.example.com"}
  - {at: 10s, do: publish, on: b1, says: old}
  - {at: 60s, do: publish, on: b1, says: bad, plan: {waves: [{match: [web2.*]}, rest]}, harm: {does: restarts}}
  - {at: 150s, do: publish, on: b1, says: fixed, plan: {waves: [{match: [web1.*]}, rest], bake: 2m}}
expect:
  - {at: 149s, expect: {on: b1, rollout: halted}}
  - {at: 180s, expect: {on: b1, rollout: running, wave: 1}}
  - {at: 180s, expect: {envoy: web2.b1.example.com, applied: fixed}}

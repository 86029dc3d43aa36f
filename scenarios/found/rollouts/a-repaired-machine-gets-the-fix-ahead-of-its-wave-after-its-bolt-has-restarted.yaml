name: a repaired machine gets the fix ahead of its wave after its bolt has restarted
about: A version had cut it off. It is released before its turn in the rollout of the fix, and must not apply that version again.
bolts: {count: 1, tier1: 5s, checkin: 10s}
steps:
  - {at: 0s, do: found, on: b1}
  - {at: 10s, do: enroll, on: b1, envoys: 4, hostname: "web{n}.b1.example.com"}
  - {at: 20s, do: publish, on: b1, says: old}
  - {at: 60s, do: publish, on: b1, says: bad, plan: {waves: [{match: [web1.*]}, rest]}, harm: {does: cuts-off}}
  - {at: 150s, do: vigo-hold, envoys: web1.b1.example.com}
  - {at: 155s, do: edit, envoys: web1.b1.example.com, resource: file /etc/scenario}
  - {at: 200s, do: publish, on: b1, says: fixed, plan: {waves: [{match: [web2.*]}, {match: [web3.*], bake: 3m}, rest]}}
  - {at: 260s, fault: restart, bolt: b1}
  - {at: 300s, do: vigo-release, envoys: web1.b1.example.com}
expect:
  - {at: 149s, expect: {envoy: web1.b1.example.com, harmed: cuts-off}}
  - {at: 299s, expect: {on: b1, rollout: running, wave: 2}}
  - {never: {envoy: web1.b1.example.com, harmed: cuts-off}, from: 160s}
  - {at: 320s, expect: {envoy: web1.b1.example.com, applied: fixed}}

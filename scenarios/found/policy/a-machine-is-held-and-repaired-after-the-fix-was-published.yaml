name: a machine is held and repaired after the fix was published
about: Its bolt still knows that the version before had cut it off, and gives it the fix at its release.
bolts: {count: 1, tier1: 5s, checkin: 10s}
steps:
  - {at: 0s, do: found, on: b1}
  - {at: 10s, do: enroll, on: b1, envoys: 4, hostname: "web{n}.b1.example.com"}
  - {at: 20s, do: publish, on: b1, says: old}
  - {at: 60s, do: publish, on: b1, says: bad, plan: {waves: [{match: [web1.*]}, rest]}, harm: {does: cuts-off}}
  - {at: 150s, do: publish, on: b1, says: fixed, plan: {waves: [{match: [web1.*, web2.*]}, {match: [web3.*], bake: 3m}, rest]}}
  - {at: 200s, do: vigo-hold, envoys: web1.b1.example.com}
  - {at: 205s, do: edit, envoys: web1.b1.example.com, resource: file /etc/scenario}
  - {at: 300s, do: vigo-release, envoys: web1.b1.example.com}
expect:
  - {at: 199s, expect: {envoy: web1.b1.example.com, harmed: cuts-off}}
  - {at: 299s, expect: {on: b1, rollout: running, wave: 2}}
  - {never: {envoy: web1.b1.example.com, harmed: cuts-off}, from: 210s}
  - {at: 320s, expect: {envoy: web1.b1.example.com, applied: fixed}}

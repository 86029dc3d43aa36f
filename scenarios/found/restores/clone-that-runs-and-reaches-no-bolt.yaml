name: a clone that runs and reaches no bolt
about: The clone of a machine applies a policy, and is switched off before any bolt has answered it. Nobody misses that run.
seed: 2858
bolts: {count: 5, tier1: 5s, tier2: 1m, checkin: 10s, each: {b1: {standalone: false, peers: {standby: b2, sync: none, journal: 2KiB}}, b2: {standalone: false}}}
settle: 2m50s
allow_refusals: true
steps:
  - {at: 100ms, do: found, on: b1}
  - {at: 1s, do: admit, bolts: [b2], by: b1}
  - {at: 30s, do: enroll, on: b1, envoys: 2, hostname: "web{n}.b1.example.com", dry_run: first}
  - {at: 31s, do: enroll, on: b1, envoys: 1, hostname: "db{n}.b1.example.com", beside: b2}
  - {at: 1m2s799ms, fault: partition, groups: [[b1, b4, b5], [b2, b3]], until: 1m49s}
  - {at: 1m4s106ms, do: publish, on: b1, says: at 1m4s106ms on b1}
  - {at: 1m4s565ms, fault: agent-clone, envoys: web1.b1.example.com, until: 1m18s434ms}
  - {at: 1m4s806ms, do: push, on: b1, bolt: b1}
  - {at: 1m5s836ms, fault: agent-clone, envoys: "*", until: 1m49s}
  - {at: 1m6s906ms, fault: crash, bolt: b1, until: 1m22s781ms}
  - {at: 1m29s476ms, fault: crash, bolt: b1, until: 1m48s806ms}
  - {at: 1m44s361ms, do: publish, on: b2, says: at 1m44s361ms on b2}
  - {at: 2m14s, do: return, on: b1, bolt: b1}
  - {at: 2m24s, do: repair, activate: true}
  - {at: 2m39s, do: repair, activate: true}
  - {at: 2m54s, do: repair, activate: true}

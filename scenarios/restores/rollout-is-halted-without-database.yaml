name: a bolt loses its database during a rollout
about: It halts the rollout once it has joined again.
rules: [WV-130]
bolts: {count: 2, tier1: 5s, checkin: 10s}
settle: 2m
steps:
  - {at: 0s, do: found, on: b1}
  - {at: 1s, do: invite, on: b1, as: for-b2}
  - {at: 2s, do: join, bolt: b2, with: for-b2}
  - {at: 10s, do: enroll, on: b2, envoys: 2, hostname: "web{n}.b2.example.com"}
  - {at: 20s, do: publish, on: b1, says: old}
  - {at: 40s, do: publish, on: b1, says: new, plan: {waves: [{match: [web1.b2.example.com]}, rest]}}
  - {at: 50s, fault: wipe, bolt: b2}
  - {at: 55s, do: join, bolt: b2, with: for-b2, via: b1, retry: 5s}
  - {at: 2m, do: rollout-resume, on: b1}
expect:
  - {at: 119s, expect: {on: b1, rollout: halted}}
  - {finally: {on: b1, rollout: finished}}

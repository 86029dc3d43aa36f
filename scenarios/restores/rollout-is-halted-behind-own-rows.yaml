name: a bolt starts on a snapshot during a rollout
about: Its peer brings it a row of its own, so it knows that it has forgotten something, and halts.
rules: [WV-130]
bolts: {count: 2, tier1: 5s, checkin: 10s}
settle: 2m
steps:
  - {at: 0s, do: found, on: b1}
  - {at: 1s, do: invite, on: b1, as: for-b2}
  - {at: 2s, do: join, bolt: b2, with: for-b2}
  - {at: 10s, do: enroll, on: b2, envoys: 2, hostname: "web{n}.b2.example.com"}
  - {at: 20s, do: publish, on: b1, says: old}
  - {at: 30s, fault: keep-image, bolt: b2, as: old}
  - {at: 40s, do: publish, on: b2, says: new, plan: {waves: [{match: [web1.b2.example.com]}, rest]}}
  - {at: 50s, fault: old-image, bolt: b2, image: old}
  - {at: 2m, do: rollout-resume, on: b1}
expect:
  - {at: 119s, expect: {on: b1, rollout: halted}}
  - {finally: {on: b1, rollout: finished}}

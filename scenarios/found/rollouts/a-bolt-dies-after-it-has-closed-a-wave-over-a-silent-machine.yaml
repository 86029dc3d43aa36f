name: a bolt dies after it has closed a wave over a silent machine
about: >-
  No other bolt adopts the machine, so it still counts against the tolerance. With the silent machine of a living bolt
  there are too many, and the wave waits until an operator skips the dead bolt.
bolts: {count: 3, tier1: 5s, checkin: 10s}
settle: 2m
steps:
  - {at: 0s, do: found, on: b1}
  - {at: 1s, do: admit, bolts: [b2, b3], by: b1}
  - {at: 10s, do: enroll, on: [b1, b2], envoys: 1, hostname: "web1.{name}.example.com"}
  - {at: 10s, do: enroll, on: b3, hostname: db1.b3.example.com}
  - {at: 20s, do: publish, on: b1, says: old}
  - {at: 60s, do: publish, on: b1, says: new, plan: {waves: [{match: [web*], bake: 5m}, rest], tolerate: 1}}
  - {at: 70s, fault: agent-crash, envoys: web1.b2.*}
  - {at: 120s, fault: power-cut, bolt: b2}
  - {at: 230s, do: takeover, on: b1, bolt: b2}
  - {at: 240s, fault: agent-crash, envoys: web1.b1.*, until: 8m}
  - {at: 330s, do: rollout-skip, on: b1, bolt: b2}
expect:
  - {at: 320s, expect: {on: b3, rollout: running, wave: 1}}
  - {at: 320s, expect: {envoy: db1.b3.example.com, applied: old}}
  - {at: 470s, expect: {on: b3, rollout: finished}}

name: a machine that a version has cut off is repaired under a hold
about: That is no good news of the version, so the halt stands.
bolts: {count: 3, tier1: 5s, checkin: 10s}
settle: 5m
steps:
  - {at: 0s, do: found, on: b1}
  - {at: 1s, do: admit, bolts: [b2, b3], by: b1}
  - {at: 10s, do: enroll, on: [b1, b2, b3], envoys: 3, hostname: "web{n}.{name}.example.com"}
  - {at: 20s, do: publish, on: b1, says: old}
  - {at: 60s, do: publish, on: b1, says: bad, plan: {waves: [{match: [web1.b1.example.com]}, rest]}, harm: {does: cuts-off}}
  - {at: 150s, do: vigo-hold, envoys: web1.b1.example.com}
  - {at: 155s, do: edit, envoys: web1.b1.example.com, resource: file /etc/scenario}
expect:
  - {at: 149s, expect: {on: b1, rollout: halted, wave: 1}}
  - {at: 400s, expect: {version: bad, at_most: 1}}
  - {never: {noted: rollout-resumed}}

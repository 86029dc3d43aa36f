name: a founder is restored to before it had peers
about: Its peer brings back what it has lost, so it halts the rollout like any bolt, and has no loss to accept.
rules: [BK-101, BK-103]
bolts: {count: 2, tier1: 5s, checkin: 10s}
settle: 10s
steps:
  - {at: 0s, do: found, on: b1}
  - {at: 1s, do: backup, bolt: b1, as: first}
  - {at: 2s, do: admit, bolts: [b2], by: b1}
  - {at: 10s, do: enroll, on: [b1, b2], hostname: "web.{name}.example.com"}
  - {at: 20s, do: publish, on: b1, says: old}
  - {at: 60s, do: publish, on: b1, says: new, plan: {waves: [{match: [web.b1.example.com]}, rest], bake: 60s}}
  - {at: 72s, do: restore, bolt: b1, backup: first}
  - {at: 3m, id: doctor, do: doctor, on: b1, check: restore}
expect:
  - {finally: {on: b2, rollout: halted}}
  - {never: {answer: doctor, is: [warning]}}

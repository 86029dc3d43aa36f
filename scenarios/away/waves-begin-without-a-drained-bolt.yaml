name: waves begin without a drained bolt
about: Of two equal bolts one is drained and off. A publish in waves is taken and finishes, and the exercise follows.
bolts: {count: 2, tier1: 5s, checkin: 10s}
settle: 1m
steps:
  - {at: 0s, do: found, on: b1}
  - {at: 1s, do: admit, bolts: [b2], by: b1}
  - {at: 10s, do: publish, on: b1, says: one}
  - {at: 20s, do: enroll, on: [b1, b2], envoys: 3, hostname: "web{n}.{name}.example.com"}
  - {at: 60s, do: drain, on: b1, bolt: b2}
  - {at: 61s, do: switch-off-drained, on: b1, bolt: b2, until: 8m}
  - {at: 70s, id: two, do: publish, on: b1, says: two, plan: {waves: [{match: [web1.b2.example.com]}, rest], bake: 40s}}
  - {at: 9m, do: drain-order, on: b1, bolt: b2, order: activate}
expect:
  - finally: {answer: two, is: [published], confirmed: true}
  - {at: 7m, expect: {on: b1, rollout: finished}}
exercise: [away, enroll, publish, push, remove, list, doctor, back, list, doctor]

name: patch day
about: >-
  Each bolt is drained, switched off and activated in
  turn. Watch a rollout go on, and machines enroll
  under the names of the bolt that is away.
bolts: {count: 3, tier1: 5s, checkin: 5s}
steps:
  - {at: 0s, do: found, on: b1}
  - {at: 1s, do: admit, bolts: [b2, b3], by: b1}
  - {at: 3s, do: publish, on: b1, says: first}
  - at: 4s
    do: enroll
    on: [b1, b2, b3]
    envoys: 3
    hostname: "web{n}.{name}.example.com"
  # b1: a version goes out in waves meanwhile.
  - {at: 20s, do: drain, on: b2, bolt: b1}
  - {at: 35s, fault: stop, bolt: b1, until: 120s}
  - at: 40s
    id: waves
    do: publish
    on: b2
    says: second
    plan: {waves: [{canaries: 1}, rest], bake: 10s}
  - {at: 125s, do: drain-order, on: b2, bolt: b1, order: activate}
  - {at: 128s, do: rebalance, on: b2}
  # b2: a machine of its region is installed.
  - {at: 140s, do: drain, on: b3, bolt: b2}
  - {at: 155s, fault: stop, bolt: b2, until: 180s}
  - {at: 160s, do: enroll, on: b3, hostname: new.b2.example.com}
  - {at: 185s, do: drain-order, on: b3, bolt: b2, order: activate}
  - {at: 188s, do: rebalance, on: b3}
  # b3: one of its machines is removed.
  - {at: 200s, do: drain, on: b1, bolt: b3}
  - {at: 215s, fault: stop, bolt: b3, until: 240s}
  - {at: 220s, id: out, do: take-out, on: b1, envoy: web3.b3.example.com}
  - {at: 245s, do: drain-order, on: b1, bolt: b3, order: activate}
  - {at: 248s, do: rebalance, on: b1}
expect:
  - {at: 119s, expect: {on: b2, rollout: finished}}
  - {at: 119s, expect: {on: b3, check: peer b1, is: ok}}
  - {at: 179s, expect: {envoy: new.b2.example.com, applied: second}}
  - finally: {answer: waves, is: [published], confirmed: true}
  - finally: {answer: out, is: [taken-out], confirmed: true}
  - finally: {on: b2, serves: 4}
settle: 40s

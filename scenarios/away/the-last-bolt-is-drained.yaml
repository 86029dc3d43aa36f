name: the last bolt is drained
about: Of two bolts one is drained and off, and the other is lost. The first declares it dead, and serves the fleet.
bolts: {count: 2, tier1: 5s, checkin: 10s}
settle: 2m
allow_refusals: true
steps:
  - {at: 0s, do: found, on: b1}
  - {at: 1s, do: admit, bolts: [b2], by: b1}
  - {at: 10s, do: publish, on: b1, says: one}
  - {at: 20s, do: enroll, on: [b1, b2], envoys: 3, hostname: "web{n}.{name}.example.com"}
  - {at: 60s, do: drain, on: b1, bolt: b2}
  - {at: 61s, do: switch-off-drained, on: b1, bolt: b2, until: 3m}
  - {at: 2m, fault: power-cut, bolt: b1}
  - {at: 3m5s, id: early, do: drain-order, on: b2, bolt: b2, order: activate}
  - {at: 3m30s, do: takeover, on: b2, bolt: b1}
  - {at: 3m31s, id: alone, do: drain-order, on: b2, bolt: b2, order: activate}
  - {at: 4m, id: two, do: publish, on: b2, says: two}
expect:
  - finally: {answer: early, is: [BOLT_CUT_OFF]}
  - finally: {answer: alone, is: [drain]}
  - finally: {answer: two, is: [published], confirmed: true}
  - finally: {on: b2, serves: 6}

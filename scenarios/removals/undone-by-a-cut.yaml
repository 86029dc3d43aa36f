name: a thief's removals are undone
about: >-
  Three machines are removed at a bolt that a thief has, one before the cut and two after it. The hostname of one of those
  is given away. The cut brings back the other, and only that one.
rules: [PL-105]
bolts: {count: 3, tier1: 2s, tier2: 20s, checkin: 5s}
steps:
  - {at: 0s, do: found, on: b1}
  - {at: 1s, do: admit, bolts: [b2, b3], by: b1}
  - {at: 10s, do: enroll, on: b2, envoys: 3, hostname: "web{n}.b2.example.com"}
  - {at: 20s, do: take-out, on: b3, envoy: web1.b2.example.com}
  - {at: 25s, do: pin, on: b3, hostname: db.example.org, to: b1}
  - {at: 26s, do: mark, bolt: b3, as: good}
  - {at: 30s, do: take-out, on: b3, envoy: web2.b2.example.com}
  - {at: 31s, do: take-out, on: b3, envoy: web3.b2.example.com}
  - {at: 40s, do: enroll, on: b2, hostname: web3.b2.example.com}
  - {at: 58s, do: undo-removals, on: b1, bolt: b3, cut: good, id: early}
  - {at: 60s, do: remove, on: b1, bolt: b3, cut: good}
  - {at: 62s, do: undo-removals, on: b1, bolt: b3, cut: good, id: undone}
settle: 60s
expect:
  - finally: {answer: early, is: [CUT_INVALID]}
  - finally: {answer: undone, is: [removals-undone]}
  - finally: {envoy: web1.b2.example.com, refused: [ENVOY_REMOVED]}
  - finally: {envoy: web2.b2.example.com, served_by: b2}
  - finally: {on: b2, serves: 2}

name: behind the window
about: >-
  A bolt stands still for longer than the others remember changes. It is given the chunks it lacks, and holds every
  fleet as it is.
rules: [FT-5]
bolts: {count: 3, tier1: 10s, checkin: 20s}
steps:
  - {at: 0s, do: found, on: b1}
  - {at: 2s, do: admit, bolts: [b2, b3], by: b1}
  - {at: 30s, do: enroll, on: b1, envoys: 150, hostname: "web{n}.b1.example.com"}
  - {at: 150s, fault: pause, bolt: b3, until: 1000s}
  - {at: 160s, do: drain, on: b1, bolt: b1, to: b2, rate: 10}
  - {at: 300s, do: drain-order, on: b1, bolt: b1, order: activate}
  - {at: 900s, do: reassign, on: b1, envoy: web150.b1.example.com, from: b2, to: b1}
  - {at: 1200s, do: compare-answers, on: b3, id: caught-up}
expect:
  - {at: 149s, expect: {on: b3, holds_of: b1, envoys: 150}}
  - {at: 999s, expect: {on: b3, holds_of: b1, envoys: 150}}
  - finally: {answer: caught-up, is: [equal]}
  - finally: {that: every envoy served}
  - finally: {on: b3, holds_of: b2, envoys: 149}

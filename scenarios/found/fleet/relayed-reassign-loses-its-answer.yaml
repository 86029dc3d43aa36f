name: a relayed reassign loses its answer
about: The source of a hand-over dies after its offer was taken. The operator, at a third bolt, must not be told that nothing was moved.
seed: 245
bolts: {count: 4, tier1: 5s, tier2: 1m, checkin: 10s}
steps:
  - {at: 0s, do: found, on: b1}
  - {at: 2s, do: admit, bolts: [b2, b3, b4], by: b1}
  - {at: 31s, do: enroll, on: b2, envoys: 2, hostname: "web{n}.b2.example.com"}
  - {at: 1m27s, fault: crash-at-effect, bolt: b2, number: 7, until: 1m48s752ms}
  - {at: 1m27s, id: move, do: reassign, on: b1, envoy: web2.b2.example.com, from: b2, to: b4}
expect:
  - {finally: {answer: move, is: [NO_ANSWER]}}

name: a move whose answer is lost is not called refused
about: One bolt passes a reassignment and a drain on to another, which carries them out while the link breaks. The operator is told to check first.
bolts: {count: 3, tier1: 5s, checkin: 10s}
steps:
  - {at: 0s, do: found, on: b1}
  - {at: 1s, do: admit, bolts: [b2, b3], by: b1}
  - {at: 10s, do: enrol, on: b2, envoys: 2, hostname: "web{n}.b2.example.com"}
  - {at: 29s, fault: disk-slow, bolt: b2, by: 300ms, until: 32s}
  - {at: 30s, id: moved, do: reassign, on: b1, envoy: web1.b2.example.com, from: b2, to: b3}
  - {at: 30s, id: drained, do: drain, on: b1, bolt: b2, to: b3}
  - {at: 30100ms, fault: partition, groups: [[b1], [b2]], until: 60s}
settle: 2m
expect:
  - {finally: {answer: moved, is: [ANSWER_LOST]}}
  - {finally: {answer: drained, is: [ANSWER_LOST]}}
  - {finally: {on: b3, serves: 2}}

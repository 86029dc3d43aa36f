name: a promise alone is not handed on
about: The answer to an offer comes too late, so b1 keeps the machine. The drain of b2 has only the promise, and moves nothing.
catches: promise-is-handed-on
bolts: {count: 3, tier1: 5s, checkin: 10s}
settle: 1m
steps:
  - {at: 0s, do: found, on: b1}
  - {at: 1s, do: admit, bolts: [b2, b3], by: b1}
  - {at: 10s, do: enroll, on: b1, hostname: web1.b1.example.com}
  - {at: 30s, fault: delay, by: 6s, from: b2, to: b1, until: 32s}
  - {at: 30s, do: reassign, on: b1, envoy: web1.b1.example.com, from: b1, to: b2, id: late}
  - {at: 60s, do: drain, on: b2, bolt: b2, to: b3}
expect:
  - {finally: {answer: late, is: [TARGET_UNAVAILABLE]}}
  - {finally: {envoy: web1.b1.example.com, served_by: b1}}

name: a drained bolt that is cut off rolls back
about: It takes no publish, since it may have missed one. A rollback stops harm, and is never refused.
bolts: {count: 3, tier1: 5s, checkin: 10s}
settle: 2m
allow_refusals: true
steps:
  - {at: 0s, do: found, on: b1}
  - {at: 1s, do: admit, bolts: [b2, b3], by: b1}
  - {at: 10s, do: publish, on: b1, says: good}
  - {at: 20s, do: enroll, on: b3, envoys: 2, hostname: "web{n}.b3.example.com"}
  - {at: 40s, do: publish, on: b1, says: bad}
  - {at: 60s, do: drain, on: b1, bolt: b3}
  - {at: 90s, fault: isolate, bolts: b3, until: 3m}
  - {at: 2m, id: publish, do: publish, on: b3, says: other}
  - {at: 2m10s, id: back, do: rollback, on: b3, version: 1}
expect:
  - finally: {answer: publish, is: [BOLT_CUT_OFF]}
  - finally: {answer: back, is: [published], confirmed: false}
  - finally: {envoy: web1.b3.example.com, applied: good}

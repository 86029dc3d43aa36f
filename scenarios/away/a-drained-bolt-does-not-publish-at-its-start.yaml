name: a drained bolt does not publish at its start
about: It has missed a rollback, for which nobody waited. Once it has caught up, it takes a publish like any other bolt.
bolts: {count: 3, tier1: 5s, checkin: 10s}
network: {latency: 40ms}
settle: 1m
allow_refusals: true
steps:
  - {at: 0s, do: found, on: b1}
  - {at: 1s, do: admit, bolts: [b2, b3], by: b1}
  - {at: 20s, do: publish, on: b1, says: good}
  - {at: 25s, do: enroll, on: [b1, b2], envoys: 2, hostname: "web{n}.{name}.example.com"}
  - {at: 40s, do: publish, on: b1, says: bad}
  - {at: 50s, do: drain, on: b1, bolt: b3}
  - {at: 60s, fault: stop, bolt: b3, until: 120s}
  - {at: 80s, do: rollback, on: b1, version: 1}
  - {at: 120100ms, id: job, do: publish, on: b3, says: bad and more}
  - {at: 160s, id: later, do: publish, on: b3, says: mended}
expect:
  - finally: {answer: job, is: [BOLT_CUT_OFF]}
  - {at: 150s, expect: {on: b1, rivals: 0}}
  - finally: {answer: later, is: [published], confirmed: true}

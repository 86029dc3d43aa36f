name: a rollback is unconfirmed while a bolt lacks it
about: It is in force at once all the same. The other side has published nothing, so the heal brings it the rollback.
rules: [BO-102]
bolts: {count: 3, tier1: 5s, checkin: 10s}
settle: 3m
steps:
  - {at: 0s, do: found, on: b1}
  - {at: 1s, do: admit, bolts: [b2, b3], by: b1}
  - {at: 20s, do: publish, on: b1, says: good}
  - {at: 25s, do: enroll, on: [b1, b2, b3], envoys: 3, hostname: "web{n}.{name}.example.com"}
  - {at: 50s, do: publish, on: b1, says: bad}
  - {at: 80s, fault: partition, groups: [[b1, b2], [b3]], until: 160s}
  - {at: 81s, id: back, do: rollback, on: b1, version: 1}
expect:
  - {at: 83s, expect: {envoy: web1.b1.example.com, applied: good}}
  - {at: 83s, expect: {envoy: web1.b2.example.com, applied: good}}
  - {at: 86s, expect: {answer: back, is: [published], confirmed: false}}
  - {finally: {envoy: web1.b3.example.com, applied: good}}

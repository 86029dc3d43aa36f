name: a fast drain leaves room for a push
about: A drain at three times the usual rate keeps that rate, and its offers do not fill the stream to its target.
rules: [CV-13]
bolts: {count: 3, checkin: 5m}
settle: 12s
steps:
  - {at: 0s, do: found, on: b1}
  - {at: 1s, do: admit, bolts: [b2, b3], by: b1}
  - {at: 4s, do: publish, on: b1, says: one}
  - {at: 6s, do: enroll, on: b1, envoys: 300, hostname: "web{n}.b1.example.com"}
  - {at: 29s, fault: disk-slow, bolt: b2, by: 30ms, until: 40s}
  - {at: 30s, do: drain, on: b1, bolt: b1, to: b2, rate: 150}
  - {at: 32020ms, do: push, on: b3, envoys: "*", id: p}
expect:
  - {finally: {answer: p, is: [pushed], confirmed: true}}

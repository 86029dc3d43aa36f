name: answers under churn
about: >-
  Envoys enroll, are handed over and drained while datagrams are lost and a bolt restarts. Whoever is asked for all
  envoys at one vector, from what it holds or by asking everyone, gives the same bytes, or says that it cannot.
rules: [QU-2, QU-1, FT-5]
bolts: {count: 4, tier1: 5s, tier2: 60s, checkin: 10s}
steps:
  - {at: 0s, do: found, on: b1}
  - {at: 2s, do: admit, bolts: [b2, b3, b4], by: b1}
  - {at: 30s, do: enroll, on: b1, envoys: 40, hostname: "web{n}.b1.example.com"}
  - {at: 35s, do: enroll, on: b3, envoys: 40, hostname: "app{n}.b2.example.com"}
  - {at: 60s, do: compare-answers, on: b1, id: early}
  - {at: 65s, fault: loss, share: 30%, until: 200s}
  - {at: 70s, do: drain, on: b1, bolt: b2, to: b3, rate: 2}
  - {at: 75s, do: compare-answers, on: b3, source: fanout, id: draining}
  - {at: 90s, do: enroll, on: b4, envoys: 20, hostname: "db{n}.b4.example.com"}
  - {at: 92s, do: compare-answers, on: b2, id: enrolling}
  - {at: 100s, fault: restart, bolt: b3}
  - {at: 104s, do: compare-answers, on: b1, source: fanout, id: restarted}
  - {at: 130s, do: reassign, on: b2, envoy: web7.b1.example.com, from: b1, to: b4}
  - {at: 131s, do: compare-answers, on: b4, source: fanout, id: moving}
  - {at: 260s, do: compare-answers, on: b2, id: quiet}
expect:
  - finally: {that: every envoy served}
  - finally: {answer: early, is: [equal]}
  - finally: {answer: moving, is: [equal]}
  - finally: {answer: quiet, is: [equal]}
  - never: {answer: draining, is: [differ]}
  - never: {answer: enrolling, is: [differ]}
  - never: {answer: restarted, is: [differ]}
  - finally: {on: b2, holds_of: b3, envoys: 40}
  - finally: {on: b3, holds_of: b1, envoys: 39}

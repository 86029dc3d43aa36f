name: a dead bolt's envoys from the cache
about: >-
  A bolt dies. Its envoys are told from the copies that the others hold, the answer says so and is not complete; once it
  is back, it is.
rules: [QU-1]
bolts: {count: 3, tier1: 5s, checkin: 10s}
steps:
  - {at: 0s, do: found, on: b1}
  - {at: 2s, do: admit, bolts: [b2, b3], by: b1}
  - {at: 30s, do: enroll, on: b1, envoys: 25, hostname: "web{n}.b3.example.com"}
  - {at: 90s, do: list-envoys, on: b1, id: before}
  - {at: 100s, fault: power-cut, bolt: b3, until: 200s}
  - {at: 120s, do: list-envoys, on: b1, id: without}
  - {at: 125s, do: list-envoys, on: b2, source: local, id: cached}
  - {at: 130s, do: compare-answers, on: b2, id: agreed}
  - {at: 260s, do: list-envoys, on: b1, id: after}
expect:
  - finally: {answer: before, is: [envoys]}
  - finally: {answer: without, is: [partial]}
  - finally: {answer: cached, is: [envoys]}
  - finally: {answer: agreed, is: [equal]}
  - finally: {answer: after, is: [envoys]}
  - {at: 180s, expect: {on: b1, holds_of: b3, envoys: 25}}
  - finally: {on: b2, holds_of: b3, envoys: 25}

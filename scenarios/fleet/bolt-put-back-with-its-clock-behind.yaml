name: a bolt put back with its clock a day behind
about: >-
  A bolt's clock jumps a day back, then its disk is put back to before one envoy was taken out and another came. Its peers tell which
  fleet it had, whatever the time of day: the one that was taken out is not counted, and the name of the other is not given away.
rules: [PL-19, PL-21]
bolts: {count: 3, tier1: 5s, tier2: 1m, checkin: 10s}
steps:
  - {at: 0s, do: found, on: b1}
  - {at: 2s, do: admit, bolts: [b2, b3], by: b1}
  - {at: 30s, do: enroll, on: b3, envoys: 2, hostname: "web{n}.b3.example.com"}
  - {at: 50s, fault: keep-image, bolt: b3, as: before}
  - {at: 60s, do: reassign, on: b2, envoy: web2.b3.example.com, from: b3, to: b1}
  - {at: 80s, do: take-out, on: b3, envoy: web2.b3.example.com, id: out}
  - {at: 90s, do: enroll, on: b3, hostname: app.b3.example.com}
  - {at: 120s, fault: agent-crash, envoys: app.b3.example.com, until: 300s}
  - {at: 140s, fault: clock-jump, bolt: b3, by: -1d}
  - {at: 200s, fault: old-image, bolt: b3, image: before}
  - {at: 230s, do: enroll, on: b1, hostname: app.b3.example.com}
expect:
  - {at: 199s, expect: {answer: out, is: [taken-out]}}
  - {at: 199s, expect: {on: b3, serves: 2}}
  - {at: 290s, expect: {envoy: app.b3.example.com, refused: [IDENTITY_CONFLICT]}}
  - {finally: {on: b3, serves: 2}}

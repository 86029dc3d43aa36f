name: drained while machines are off
about: >-
  One machine of b3 has been off for long, and one goes off just before the drain. The drain waits for neither, and the
  power is cut as soon as it says drained. Both find another bolt, which has their runs.
bolts: {count: 3, tier1: 5s, checkin: 10s}
settle: 2m
steps:
  - {at: 0s, do: found, on: b1}
  - {at: 1s, do: admit, bolts: [b2, b3], by: b1}
  - {at: 10s, do: publish, on: b1, says: one}
  - {at: 20s, do: enroll, on: b3, envoys: 3, hostname: "web{n}.b3.example.com", beside: b1}
  - {at: 60s, fault: agent-crash, envoys: web1.b3.example.com, until: 5m}
  - {at: 119s, fault: agent-crash, envoys: web2.b3.example.com, until: 5m}
  - {at: 120s, do: drain, on: b1, bolt: b3, to: b2}
  - {at: 121s, id: off, do: switch-off-drained, on: b1, bolt: b3, until: 8m}
  - {at: 4m, id: freeze, do: freeze, on: b1}
  - {at: 4m10s, do: unfreeze, on: b1}
  - {at: 4m20s, do: read-runs, on: b1, machine: web1.b3.example.com}
expect:
  - {at: 4m, expect: {on: b1, sees: b3, marked: [link down]}}
  - {at: 7m, expect: {on: b2, serves: 3}}
  - finally: {answer: off, is: [drain]}
  - finally: {answer: freeze, is: [pause-ordered], confirmed: true}

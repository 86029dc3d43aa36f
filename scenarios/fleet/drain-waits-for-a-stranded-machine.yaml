name: a drain waits for a stranded machine
about: A machine has been off since before b2 joined, and knows only b1. So b1 is drained only once it has sent it to b2.
bolts: {count: 2, tier1: 5s, checkin: 10s}
settle: 2m
steps:
  - {at: 0s, do: found, on: b1}
  - {at: 10s, do: enroll, on: b1, envoys: 2, hostname: "web{n}.b1.example.com"}
  - {at: 60s, fault: agent-crash, envoys: web1.b1.example.com, until: 5m}
  - {at: 90s, do: admit, bolts: [b2], by: b1}
  - {at: 150s, do: drain, on: b2, bolt: b1}
  - {at: 151s, id: early, do: switch-off-drained, on: b2, bolt: b1, until: 290s}
  - {at: 6m, id: late, do: switch-off-drained, on: b2, bolt: b1, until: 8m}
expect:
  - {at: 7m, expect: {on: b2, serves: 2}}
  - finally: {answer: early, is: [not drained]}
  - finally: {answer: late, is: [drain]}

name: a drain waits for a machine that was offered back
about: >-
  A machine that is off goes to b2, which offers it back and gets the answer too late. The offer has replaced b1's record of
  the hand-over, and the agent still knows b1 as its bolt.
catches: offered-back-is-forgotten
bolts: {count: 3, tier1: 5s, checkin: 10s}
settle: 1m
steps:
  - {at: 0s, do: found, on: b1}
  - {at: 1s, do: admit, bolts: [b2, b3], by: b1}
  - {at: 10s, do: enroll, on: b1, hostname: web1.b1.example.com}
  - {at: 20s, fault: agent-crash, envoys: "web1.*", until: 150s}
  - {at: 30s, do: reassign, on: b1, envoy: web1.b1.example.com, from: b1, to: b2}
  - {at: 40s, fault: delay, by: 6s, from: b1, to: b2, until: 42s}
  - {at: 40s, do: reassign, on: b2, envoy: web1.b1.example.com, from: b2, to: b1, id: late}
  - {at: 60s, do: drain, on: b1, bolt: b1, to: b3}
  - {at: 90s, fault: restart, bolt: b1}
expect:
  - {finally: {answer: late, is: [TARGET_UNAVAILABLE]}}
  - {at: 140s, expect: {on: b3, check: drain of b1, is: ok}}
  - {finally: {envoy: web1.b1.example.com, served_by: b3}}

name: a push that meets a hand-over and a restart
about: The push is ordered while the slow disk takes the hand-over, so the record on disk does not name it. The bolt restarts before the machine has heard of either.
catches: queued-push-only-in-memory
bolts: {count: 2, tier1: 2s, checkin: 1m}
settle: 5m
steps:
  - {at: 0s, do: found, on: b1}
  - {at: 1s, do: admit, bolts: b2, by: b1}
  - {at: 3s, do: enroll, on: b1, hostname: web1.b1.example.com}
  - {at: 4s, do: publish, on: b1, says: one}
  - {at: 90s, fault: lost-answer, envoys: "*", says: placed, until: 110s}
  - {at: 90s, fault: disk-slow, bolt: b1, by: 500ms, until: 95s}
  - {at: 91s, do: reassign, on: b1, envoy: web1.b1.example.com, from: b1, to: b2}
  - {at: 91s200ms, do: push, on: b1, envoys: "*"}
  - {at: 100s, fault: restart, bolt: b1}

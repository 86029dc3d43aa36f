name: a machine that was taken back gives way
about: >-
  A machine signs off and is replaced while its bolt is cut off. The bolt restarts and takes that machine back from its
  peer's copy, which exceeds the token's count. The next machine that is killed is replaced all the same.
bolts: {count: 2, tier1: 5s, checkin: 10s}
settle: 4m
steps:
  - {at: 100ms, do: found, on: b1}
  - {at: 1s, do: admit, bolts: [b2], by: b1}
  - {at: 12s, do: make-token, on: b1, as: web, hostnames: "{id}.web.b1.example.com", uses: 1}
  - {at: 14s, do: enroll-with, enrollment_token: web, envoys: 1, hostname: "{id}", via: b1}
  - {at: 60s, fault: partition, groups: [[b1], [b2]], until: 71s}
  - {at: 61s, fault: agent-leave, envoys: "*"}
  - {at: 63s, do: enroll-with, enrollment_token: web, envoys: 1, hostname: "{id}", via: b1}
  - {at: 70s, fault: crash, bolt: b1, until: 72s}
  - {at: 120s, fault: agent-crash, envoys: "*"}
  - {at: 125s, do: enroll-with, enrollment_token: web, envoys: 1, hostname: "{id}", via: b1}
expect:
  - {finally: {agents_waiting: 0}}

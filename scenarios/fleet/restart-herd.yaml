name: restart herd
about: >-
  A power cut ends 600 agents, and all of them start in one moment. They come back spread over an interval, not at once: no
  second sees many more of them than any other.
bolts: {count: 1, tier1: 10s, checkin: 60s}
steps:
  - {at: 0s, do: found, on: b1}
  - {at: 10s, do: enroll, on: b1, envoys: 200, hostname: "a{n}.b1.example.com"}
  - {at: 30s, do: enroll, on: b1, envoys: 200, hostname: "b{n}.b1.example.com"}
  - {at: 50s, do: enroll, on: b1, envoys: 200, hostname: "c{n}.b1.example.com"}
  - {at: 300s, fault: agent-restart, envoys: "*.b1.example.com"}
expect:
  - always: {on: b1, busiest_second: 25, since: 299s}
  - finally: {on: b1, counts: {envoys: 600, offline: 0}}
settle: 5m

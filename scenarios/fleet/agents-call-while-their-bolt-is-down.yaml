name: agents call while their bolt is down
about: >-
  A bolt is away for almost half of the ten seconds over which its agents come back. Those that call too early try again
  within these ten seconds, so a push right after them reaches all.
rules: [EV-13]
bolts: {count: 1, tier1: 5s, checkin: 10m}
steps:
  - {at: 0s, do: found, on: b1}
  - {at: 10s, do: publish, on: b1, says: first}
  - {at: 30s, do: enroll, on: b1, envoys: 60, hostname: "web{n}.b1.example.com"}
  - {at: 1500s, fault: crash, bolt: b1, until: 1504s}
  - {at: 1511s, do: publish, on: b1, says: second}
  - {at: 1512s, do: push, on: b1, envoys: "*"}
expect:
  - {at: 1516s, expect: {version: second, exactly: 60}}
settle: 2m

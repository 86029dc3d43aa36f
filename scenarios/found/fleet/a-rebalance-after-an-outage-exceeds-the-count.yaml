name: a rebalance after an outage exceeds the count
about: >
  Machines end while their bolt is cut off, and their replacements enroll at another. A rebalance brings those home, where the
  old records still count. These give way, one for each refusal, so the group can grow again.
catches: ended-machines-keep-a-group-overfull
bolts: {count: 3, tier1: 30s, checkin: 10s}
settle: 12m
steps:
  - {at: 0s, do: found, on: b1}
  - {at: 1s, do: admit, bolts: all, by: b1}
  - {at: 12s, do: make-token, on: b1, as: web, hostnames: "{id}.web.b1.example.com", uses: 4}
  - {at: 14s, do: enroll-with, enrollment_token: web, envoys: 4, hostname: "{id}", beside: b2}
  - {at: 1m, fault: isolate, bolts: [b1], until: 8m}
  - {at: 3m, fault: agent-leave, envoys: "*.web.b1.example.com"}
  - {at: 4m, do: enroll-with, enrollment_token: web, envoys: 3, hostname: "{id}", beside: b2}
  - {at: 9m5s, do: rebalance, on: b1}
  - {at: 14m, do: enroll-with, enrollment_token: web, hostname: "{id}", beside: b2}
expect:
  - {at: 20m, expect: {on: b1, serves: 4}}

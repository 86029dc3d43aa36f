name: a rebalance after an outage exceeds the count
about: >
  Machines end while their bolt is down, and their replacements enroll at another. A rebalance brings those home, where the
  old records still count. These give way, one for each refusal, so the group grows again within minutes.
catches: ended-machines-keep-a-group-overfull
seed: 4
bolts: {count: 3, tier1: 30s, checkin: 10s}
settle: 6m
steps:
  - {at: 0s, do: found, on: b1}
  - {at: 1s, do: admit, bolts: all, by: b1}
  - {at: 12s, do: make-token, on: b1, as: web, hostnames: "{id}.web.b1.example.com", uses: 4}
  - {at: 14s, do: enroll-with, enrollment_token: web, envoys: 4, hostname: "{id}"}
  - {at: 1m, fault: crash, bolt: b1, until: 8m}
  - {at: 3m, fault: machines-scale, until: 7m, enrollment_token: web, rate: 1/m, killed: 0%}
  - {at: 9m5s, do: rebalance, on: b1}
  - {at: 12m, fault: machines-scale, until: 15m, enrollment_token: web, rate: 1/m, killed: 0%}

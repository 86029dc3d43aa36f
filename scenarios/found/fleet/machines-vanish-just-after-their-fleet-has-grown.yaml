name: machines vanish just after their fleet has grown
about: All have the longer time to come back, also those that were told a shorter one.

seed: 124000191
bolts: {count: 1, tier1: 5s, tier2: 1m, checkin: 45s, each: {b1: {standalone: true}}}
settle: 5m10s
allow_refusals: true
steps:
  - {at: 30s, do: enroll, on: b1, envoys: 300, hostname: "web{n}.b1.example.com"}
  - {at: 1m, fault: agent-crash, envoys: "*", until: 1m34s}
  - {at: 2m9s, do: repair, activate: true}
  - {at: 2m24s, do: repair, activate: true}
  - {at: 2m39s, do: repair, activate: true}

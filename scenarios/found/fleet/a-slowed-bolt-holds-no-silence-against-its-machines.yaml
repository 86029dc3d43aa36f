name: a slowed bolt holds no silence against its machines
about: A bolt that is so slow that its timers are late by many seconds could not hear its agents, and counts their silence anew.
seed: 99000875
network: {latency: 50us..100us}
bolts: {count: 3, tier1: 5s, tier2: 1m, checkin: 20s, costs: {connection: 1309523us, checkin: 107142us, report: 35714us, enrollment: 107142us, adoption: 35714us, catalog: 7142us}, each: {}}
settle: 3m30s
allow_refusals: true
steps:
  - {at: 100ms, do: found, on: b1}
  - {at: 1s, do: admit, bolts: [b2, b3], by: b1}
  - {at: 20s, do: enroll, on: b1, envoys: 13, hostname: "crowd{n}.b1.example.com", dry_run: first}
  - {at: 30s, do: enroll, on: b1, envoys: 2, hostname: "web{n}.b1.example.com"}
  - {at: 31s, do: enroll, on: b2, envoys: 2, hostname: "web{n}.b2.example.com", dry_run: first}
  - {at: 1m38s167ms, fault: crash, bolt: b3, until: 1m49s667ms}
  - {at: 1m44s252ms, fault: agent-crash, envoys: "*", until: 2m25s}
  - {at: 1m44s445ms, fault: slow, bolt: b2, speed: 0.01%, until: 2m25s}
  - {at: 3m, do: repair, activate: true}
  - {at: 3m15s, do: repair, activate: true}
  - {at: 3m30s, do: repair, activate: true}

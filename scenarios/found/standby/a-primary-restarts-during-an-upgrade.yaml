name: a primary restarts during an upgrade
about: While its start waits for the standby, it refuses the agents that still fetch the program of the process before.
seed: 2061
bolts: {count: 2, tier1: 5s, tier2: 1m, checkin: 10s, each: {b1: {standalone: true, peers: {standby: b2, sync: one, journal: 64MiB}}, b2: {standalone: true}}}
settle: 2m50s
steps:
  - {at: 100ms, do: found, on: b1}
  - {at: 1s, do: admit, bolts: [b2], by: b1}
  - {at: 31s, do: enroll, on: b1, envoys: 3, hostname: "db{n}.b1.example.com", beside: b2}
  - {at: 45s, do: install-servers, bolts: [b1, b2], version: 0.9.1}
  - {at: 50s, do: install-agents, envoys: "*", version: 0.2.0}
  - {at: 1m6s812ms, do: upgrade, on: b2, envoys: "*", bolt: b1}
  - {at: 1m6s826ms, do: install-servers, bolts: b1, version: 0.2.0+20260101000000}
  - {at: 4m39s, do: repair, activate: true}
  - {at: 4m54s, do: repair, activate: true}
  - {at: 5m9s, do: repair, activate: true}

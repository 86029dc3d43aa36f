name: only the standby knows a machine
about: The primary dies before a heartbeat announces the machine. Its standby lists it from the copy before a third bolt does.
bolts: {count: 3, tier1: 30s, checkin: 10s, each: {b1: {peers: {standby: b2, sync: one}}}}
seed: 2
settle: 5m
steps:
  - {at: 100ms, do: found, on: b1}
  - {at: 1s, do: admit, bolts: [b2, b3], by: b1}
  - {at: 10s, do: enroll, on: b1, hostname: web1.b1.example.com}
  - {at: 100s, do: enroll, on: b1, hostname: db1.b1.example.com}
  - {at: 100s100ms, fault: agent-crash, envoys: "*"}
  - {at: 100s100ms, fault: power-cut, bolt: b1}
  - {at: 200s, do: promote, on: b2}
  - {at: 200s50ms, do: compare-answers, on: b2, source: local}
  - {at: 202s, do: compare-answers, on: b2, source: local}

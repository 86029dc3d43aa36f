name: a machine is renamed after a move whose end a bolt has missed
about: >-
  b3 hears that a machine is on its way to b2, and is cut off before it arrives. Then the machine gets another
  hostname. b3 finds the old hostname in no fleet, and must not go on listing it as on its way.
seed: 1
catches: rename-use-not-logged
bolts: {count: 3, tier1: 5s, checkin: 20s}
settle: 5m
steps:
  - {at: 100ms, do: found, on: b1}
  - {at: 1s, do: admit, bolts: [b2, b3], by: b1}
  - {at: 20s, do: enroll, on: b1, envoys: 1, hostname: "web{n}.b1.example.com"}
  - {at: 30s, do: make-token, on: b1, as: names, hostnames: "*", uses: 5, ttl: 30d}
  - {at: 55s, fault: agent-crash, envoys: web1.b1.example.com, until: 70s}
  - {at: 1m, do: reassign, on: b1, envoy: web1.b1.example.com, from: b1, to: b2}
  - {at: 65s, fault: isolate, bolts: [b3], until: 3m}
  - {at: 2m, do: rename-with, enrollment_token: names, envoys: web1.b1.example.com, hostname: db1.b2.example.com}

name: a restored bolt has forgotten a rename that the agent never heard of
about: >-
  The other bolts have heard that the machine is on its way to b2 under a new hostname. b1 is restored and serves it
  under the old one again, so no bolt may go on listing it under both.
bolts: {count: 3, tier1: 5s, checkin: 20s}
settle: 5m
steps:
  - {at: 100ms, do: found, on: b1}
  - {at: 1s, do: admit, bolts: [b2, b3], by: b1}
  - {at: 20s, do: enroll, on: b1, envoys: 1, hostname: "web{n}.b1.example.com"}
  - {at: 30s, do: make-token, on: b1, as: names, hostnames: "*", uses: 5, ttl: 30d}
  - {at: 50s, do: backup, bolt: b1, as: before}
  - {at: 1m, do: rename-with, enrollment_token: names, envoys: web1.b1.example.com, hostname: db1.b2.example.com}
  - {at: 1m2ms, fault: agent-crash, envoys: web1.b1.example.com, until: 70s}
  - {at: 1m3s, do: restore, bolt: b1, backup: before, data_lost: true}

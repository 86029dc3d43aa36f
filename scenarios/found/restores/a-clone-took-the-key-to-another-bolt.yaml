name: a clone took the key of a machine to another bolt
about: The machine was off meanwhile, and still names its former bolt. That one is drained all the same, since the key has arrived.
seed: 1
bolts: {count: 2, checkin: 10s}
steps:
  - {at: 100ms, do: found, on: b1}
  - {at: 1s, do: admit, bolts: b2, by: b1}
  - {at: 10s, do: enroll, on: b1, hostname: web1.b1.example.com}
  - {at: 30s, fault: agent-crash, envoys: "*", until: 100s}
  - {at: 31s, fault: agent-clone, envoys: "*", until: 70s}
  - {at: 40s, do: drain, on: b1, bolt: b1}
  - {at: 80s, do: drain-status, on: b1, bolt: b1}

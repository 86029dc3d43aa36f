name: a hold is forgotten with a full disk
about: The bolt restarts, and halts the rollout for the silence of the held machine.
bolts: {count: 1, tier1: 5s, checkin: 5s}
settle: 2m
steps:
  - {at: 0s, do: found, on: b1}
  - {at: 10s, do: enroll, on: b1, envoys: 2, hostname: "web{n}.b1.example.com"}
  - {at: 20s, do: publish, on: b1, says: old}
  - {at: 40s, do: publish, on: b1, says: new, plan: {waves: [{match: [web1.*]}, rest], bake: 90s}}
  - {at: 55s, fault: disk-full, bolt: b1, until: 70s}
  - {at: 56s, do: vigo-hold, envoys: web1.b1.example.com, for: 5m}
  - {at: 65s, fault: agent-crash, envoys: web1.b1.example.com}
  - {at: 69s, fault: restart, bolt: b1}

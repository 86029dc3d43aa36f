name: a bolt crashes just after it hears of a hold
about: >-
  A machine holds itself during a rollout and is switched off. Its bolt crashes a tenth of a second after the check-in
  that told of the hold, still knows of it, and does not take the silence for harm.
catches: own-hold-is-stored-late
bolts: {count: 1, tier1: 5s, checkin: 10s}
settle: 2m
steps:
  - {at: 0s, do: found, on: b1}
  - {at: 10s, do: enroll, on: b1, envoys: 2, hostname: "web{n}.b1.example.com"}
  - {at: 20s, do: publish, on: b1, says: old}
  - {at: 60s, do: publish, on: b1, says: new, plan: {waves: [{match: [web1.*]}, rest]}}
  - {at: 72s, do: vigo-hold, envoys: web1.b1.example.com, for: 8m}
  - {at: 72100ms, fault: crash, bolt: b1, until: 80s}
  - {at: 73s, fault: agent-crash, envoys: web1.b1.example.com, until: 3m}
expect:
  - {never: {on: b1, rollout: halted}}

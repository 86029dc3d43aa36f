name: a clone begins a drain and is shut down
about: >-
  The bolts that heard of its hand-overs count two machines as moving, which the original serves.
seed: 1
bolts: {count: 5, tier1: 5s, tier2: 1m, checkin: 10s, each: {}}
settle: 14m
steps:
  - {at: 100ms, do: found, on: b1}
  - {at: 1s, do: admit, bolts: [b2, b3, b4, b5], by: b1}
  - {at: 34s, do: enrol, on: b5, envoys: 2, hostname: "web{n}.b5.example.com"}
  - {at: 1m8s466ms, fault: power-cut, bolt: b2, until: 2m4s}
  - {at: 1m8s539ms, fault: partition, groups: [[b3], [b5]], until: 1m29s96ms}
  - {at: 1m14s188ms, fault: clone, bolt: b5, as: clone-74188}
  - {at: 1m28s96ms, do: takeover, on: b3, bolt: b5, dry_run: first}
  - {at: 2m2s741ms, do: follow-advice}
  - {at: 2m4s, fault: power-cut, bolt: clone-74188}
  - {at: 2m6s302ms, do: return, on: b2, bolt: b2}
  - {at: 2m34s, do: return, on: b3, bolt: b2}
  - {at: 2m39s, do: repair, activate: false}
  - {at: 2m54s, do: repair, activate: false}
  - {at: 3m9s, do: repair, activate: false}
expect:
  - {at: 6m, expect: {on: b1, check: fleet, is: warning}}
  - {at: 17m, expect: {on: b1, check: fleet, is: ok}}
  - {at: 17m, expect: {on: b4, check: fleet, is: ok}}

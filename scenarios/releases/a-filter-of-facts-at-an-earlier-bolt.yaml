name: a filter of facts at a bolt of ab8d57b0
about: >-
  That release knows no facts, so the question is refused, and not answered with all machines.
seed: 99100105
bolts: {count: 3, tier1: 5s, tier2: 1m, checkin: 8s, each: {b1: {release: ab8d57b0, standalone: false, peers: {standby: b2, sync: none, journal: 64MiB}}, b2: {standalone: false}}}
settle: 2m42s
steps:
  - {at: 100ms, do: found, on: b1}
  - {at: 1s, do: admit, bolts: [b2, b3], by: b1}
  - {at: 32s, do: enrol, on: b3, envoys: 2, hostname: "web{n}.b3.example.com", dry_run: first}
  - {at: 1m54s717ms, do: read-envoys, on: b1, limit: 40, fact: "release=13,24.04", dry_run: first, id: asked}
  - {at: 2m56s, do: repair, activate: false}
  - {at: 3m11s, do: repair, activate: false}
  - {at: 3m26s, do: repair, activate: false}
expect:
  - {finally: {answer: asked, is: [NOT_SUPPORTED]}}

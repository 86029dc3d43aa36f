name: an unanswered upgrade is called refused
about: A bolt of ab8d57b0 relays the order, and the bolt of the machines dies after its push. Later releases answer NO_ANSWER.
seed: 101100448
agents: {release: ab8d57b0}
bolts: {count: 2, tier1: 5s, tier2: 1m, checkin: 10s, each: {b1: {release: ab8d57b0, standalone: true}, b2: {release: ab8d57b0}}}
settle: 2m50s
steps:
  - {at: 30s, do: enrol, on: b1, envoys: 7, hostname: "web{n}.b1.example.com"}
  - {at: 1m2s502ms, do: upgrade, bolts: b1, takes: 23s377ms}
  - {at: 3m31s697ms, do: grow, bolt: b1}
  - {at: 3m32s197ms, do: found, on: b1}
  - {at: 3m33s197ms, do: admit, bolts: b2, by: b1}
  - {at: 4m4s880ms, fault: crash-at-write, bolt: b1, moment: before-write, until: 5m50s}
  - {at: 4m5s127ms, do: upgrade, on: b2, envoys: "*.b1.example.com", signed: rightly, dry_run: first, id: asked}
  - {at: 6m25s, do: repair, activate: false}
  - {at: 6m40s, do: repair, activate: false}
  - {at: 6m55s, do: repair, activate: false}
expect:
  - {finally: {answer: asked, is: [OWNER_UNAVAILABLE]}}

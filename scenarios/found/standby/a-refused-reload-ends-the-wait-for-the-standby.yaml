name: a refused reload ends the wait for the standby
about: The reload is refused for its patterns, and its sync of none holds all the same. The status must not go on saying that writes wait for the standby.
seed: 55377
bolts: {count: 2, tier1: 5s, tier2: 1m, checkin: 10s, each: {b1: {standalone: false, peers: {standby: b2, sync: one, journal: 64MiB}}, b2: {standalone: false, peers: {standby: b1, sync: one, journal: 64MiB}}}}
settle: 2m50s
allow_refusals: true
steps:
  - {at: 100ms, do: found, on: b1}
  - {at: 1s, do: admit, bolts: [b2], by: b1}
  - {at: 1m2s895ms, fault: isolate, bolts: b1, until: 1m59s586ms}
  - {at: 1m3s669ms, do: claim, bolt: b1, patterns: ["z12.[a-w]es[xt-].*", z?**, "*0.a.eas*", "*.b1.example.com"]}
  - {at: 1m24s789ms, do: set-sync, bolt: b1, sync: none}
  - {at: 2m56s, do: reseed, on: b1}
  - {at: 2m56s, do: reseed, on: b2}
  - {at: 3m6s, do: repair, activate: true}
  - {at: 3m21s, do: repair, activate: true}
  - {at: 3m36s, do: repair, activate: true}

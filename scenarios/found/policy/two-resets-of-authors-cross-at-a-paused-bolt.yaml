name: two resets of authors cross at a paused bolt
about: The one that was sent first is carried out last, and the check policy says which version is not served.

seed: 122009465
bolts: {count: 2, tier1: 5s, tier2: 1m, checkin: 10s, each: {b1: {standalone: false, peers: {standby: b2, sync: one, journal: 64MiB}}, b2: {standalone: false}}}
settle: 2m50s
allow_refusals: true
steps:
  - {at: 100ms, do: found, on: b1}
  - {at: 1s, do: admit, bolts: [b2], by: b1}
  - {at: 1m1s52ms, do: make-token, on: b1, as: spent-101052, hostnames: spent-101052-*}
  - {at: 1m11s450ms, do: set-authors, on: b1, keys: [anna, anna-2, bob, carol, erin], need: 2, old: enough, new: enough}
  - {at: 1m41s127ms, fault: power-cut, bolt: b1, until: 2m13s649ms}
  - {at: 1m44s714ms, do: promote, on: b2, without_copy: true}
  - {at: 1m49s565ms, do: enroll-with, enrollment_token: spent-101052, hostname: spent-101052-second.b1.example.com, via: b2}
  - {at: 1m58s613ms, fault: pause, bolt: b2, until: 4m16s26ms}
  - {at: 3m44s369ms, do: set-authors, on: b2, keys: [anna, anna-2, bob, carol, dan], need: 3, anew: true}
  - {at: 3m47s369ms, do: reset-authors, on: b2}
  - {at: 4m56s, do: return, on: b1, bolt: b1}
  - {at: 4m58s, do: rebalance, on: b2}
  - {at: 5m6s, do: repair, activate: true}
  - {at: 5m21s, do: repair, activate: true}
  - {at: 5m36s, do: repair, activate: true}

name: a promoted standby knows of a version that it has not received
about: The standby has the row of the first publish, but not its contents. Its machines get no policy, and a check says so.
seed: 119
bolts: {count: 2, tier1: 5s, tier2: 1m, checkin: 10s, each: {b1: {standalone: false, peers: {standby: b2, sync: none, journal: 2KiB}}, b2: {standalone: false}}}
settle: 2m50s
steps:
  - {at: 100ms, do: found, on: b1}
  - {at: 1s, do: admit, bolts: [b2], by: b1}
  - {at: 30s, do: enroll, on: b1, envoys: 8, hostname: "web{n}.b1.example.com"}
  - {at: 1m12s167ms, fault: capture, bolt: b1}
  - {at: 1m16s838ms, do: make-token, on: b1, as: behind-77338, hostnames: "*", uses: 3}
  - {at: 1m17s338ms, fault: crash, bolt: b2, until: 1m28s176ms}
  - {at: 1m23s802ms, do: publish, on: b1, says: unseen 1 at 1m17s338ms}
  - {at: 1m28s76ms, fault: power-cut, bolt: b1, until: 1m50s182ms}
  - {at: 1m32s613ms, do: promote, on: b2}
  - {at: 1m48s685ms, fault: swizzle, bolts: [b1, b2], until: 2m53s}
  - {at: 1m49s30ms, fault: replay, bolt: b1, to: [b1, b2]}
  - {at: 3m18s, do: return, on: b1, bolt: b1}
  - {at: 3m20s, do: rebalance, on: b2}
  - {at: 3m38s, do: enroll-with, enrollment_token: behind-77338, hostname: late77338.b1.example.com, via: b2}
  - {at: 3m43s, do: repair, activate: true}
  - {at: 3m58s, do: repair, activate: true}
  - {at: 4m13s, do: repair, activate: true}

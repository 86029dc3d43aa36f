name: a machine moves to an earlier bolt with the losing version
about: >-
  The returned primary puts its own versions last, until the live one is repeated for it.
seed: 147005082
bolts: {count: 2, tier1: 5s, tier2: 1m, checkin: 10s, each: {b1: {release: ab8d57b0, standalone: true, peers: {standby: b2, sync: none, journal: 2KiB}}, b2: {release: ab8d57b0, standalone: true}}}
settle: 2m50s
steps:
  - {at: 100ms, do: found, on: b1}
  - {at: 1s, do: admit, bolts: [b2], by: b1}
  - {at: 31s, do: enrol, on: b1, envoys: 8, hostname: "db{n}.b1.example.com", beside: b2}
  - {at: 1m, do: upgrade, bolts: b2, takes: 880ms}
  - {at: 1m2s319ms, fault: crash, bolt: b2, until: 1m4s618ms}
  - {at: 1m2s519ms, do: publish, on: b1, says: at 1m2s519ms on b1}
  - {at: 1m2s619ms, do: publish, on: b1, says: at 1m2s619ms on b1}
  - {at: 1m2s719ms, do: publish, on: b1, says: at 1m2s719ms on b1}
  - {at: 1m3s119ms, do: push, on: b1, bolt: b1, dry_run: first}
  - {at: 1m4s518ms, fault: crash, bolt: b1, until: 1m12s907ms}
  - {at: 1m8s727ms, do: promote, on: b2}
  - {at: 1m10s679ms, do: return, on: b2, bolt: b1}
  - {at: 1m11s733ms, do: publish, on: b2, says: at 1m1s202ms on b1}
  - {at: 1m13s749ms, do: rebalance, on: b2, rate: 1}
  - {at: 1m13s963ms, do: follow-advice}
  - {at: 2m50s, do: return, on: b1, bolt: b1, dry_run: first}
  - {at: 3m, do: repair, activate: true}
  - {at: 3m15s, do: repair, activate: true}
  - {at: 3m30s, do: repair, activate: true}
expect:
  - {finally: {envoy: db8.b1.example.com, served_by: b1}}
  - {finally: {on: b1, gives: at 1m1s202ms on b1}}

name: ab8d57b0 does not list a machine that was handed to a dead bolt
about: Only the upgraded source knows of it, since the last heartbeat of the target came before.

seed: 126000712
bolts: {count: 3, tier1: 2s, tier2: 1m, checkin: 10s, each: {b1: {release: ab8d57b0}, b2: {release: ab8d57b0}, b3: {release: ab8d57b0}}}
settle: 2m26s
steps:
  - {at: 100ms, do: found, on: b1}
  - {at: 1s, do: admit, bolts: [b2, b3], by: b1}
  - {at: 30s, do: enrol, on: b1, envoys: 6, hostname: "web{n}.b1.example.com"}
  - {at: 1m438ms, do: pin, on: b1, hostname: web2.b1.example.com, to: b3}
  - {at: 1m1s224ms, do: publish, on: b3, says: at 1m1s224ms on b3}
  - {at: 1m1s324ms, do: publish, on: b3, says: at 1m1s324ms on b3, dry_run: first}
  - {at: 1m1s328ms, do: rebalance, on: b1, rate: 1}
  - {at: 1m3s333ms, fault: crash, bolt: b3, until: 1m20s534ms}
  - {at: 1m4s637ms, do: upgrade, bolts: b1, takes: 1s840ms}
  - {at: 1m13s953ms, do: takeover, on: b2, bolt: b3, dry_run: first}
  - {at: 1m14s506ms, do: compare-answers, on: b1, source: local, id: asked}
  - {at: 2m12s, do: repair, activate: true}
  - {at: 2m27s, do: repair, activate: true}
  - {at: 2m42s, do: repair, activate: true}
expect:
  - {finally: {answer: asked, is: [equal]}}

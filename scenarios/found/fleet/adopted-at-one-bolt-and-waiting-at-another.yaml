name: a machine is adopted at one bolt after another has refused it
about: Another key has its hostname there. Once it is served, no bolt lists it as waiting for an operator.
seed: 35164
bolts: {count: 4, tier1: 10s, tier2: 10s, checkin: 4s, stale_after: 60s, each: {}}
settle: 3m6s
allow_refusals: true
steps:
  - {at: 100ms, do: found, on: b1}
  - {at: 1s, do: admit, bolts: [b2, b3, b4], by: b1}
  - {at: 30s, do: enroll, on: b1, envoys: 1, hostname: "web{n}.b1.example.com"}
  - {at: 31s, do: enroll, on: b2, envoys: 1, hostname: "web{n}.b2.example.com"}
  - {at: 31s503ms, do: pin, on: b3, hostname: before31803.example.org, to: b3, dry_run: first}
  - {at: 31s803ms, fault: keep-image, bolt: b3, as: thief-74281}
  - {at: 31s803ms, do: mark, bolt: b3, as: thief-74281}
  - {at: 32s, do: enroll, on: b3, envoys: 2, hostname: "web{n}.b3.example.com"}
  - {at: 33s, do: enroll, on: b4, envoys: 1, hostname: "web{n}.b4.example.com", dry_run: first}
  - {at: 1m, fault: clone, bolt: b3, as: clone-60000}
  - {at: 1m127ms, do: upgrade, on: b4, envoys: "*", named: web2.b3.example.com, signed: under another list}
  - {at: 1m2s924ms, do: enroll, on: b3, envoys: 4, hostname: "slow62924-{n}.b3.example.com"}
  - {at: 1m2s924ms, do: enroll, on: b1, envoys: 4, hostname: "slow62924-{n}.b3.example.com"}
  - {at: 1m5s924ms, do: drain, on: b1, bolt: b3, rate: 1}
  - {at: 1m7s403ms, do: count-envoys, on: b3, policy: 1}
  - {at: 1m7s403ms, do: read-envoys, on: b3, policy: 1, offset: 0, limit: 500, pages: 1}
  - {at: 1m7s595ms, do: drain-order, on: b1, bolt: b3, order: pause}
  - {at: 1m9s924ms, do: drain-status, on: b1, bolt: b3}
  - {at: 1m14s281ms, fault: thief, bolt: b3, image: thief-74281, as: thief-74281}
  - {at: 1m14s532ms, do: drain-order, on: b1, bolt: b3, order: resume, dry_run: first}
  - {at: 1m16s972ms, do: read-envoys, on: b4, source: local, dry_run: first}
  - {at: 1m18s482ms, do: pin, on: thief-74281, hostname: web1.b1.example.com, to: b3}
  - {at: 1m20s391ms, do: follow-advice}
  - {at: 1m23s285ms, do: make-token, on: b4, as: ahead-83285, hostnames: ahead83285.b4.example.com}
  - {at: 1m24s285ms, do: enroll-with, enrollment_token: ahead-83285, hostname: ahead83285.b4.example.com, clock: 40d}
  - {at: 1m25s842ms, do: upgrade, on: b2, envoys: "*", bolt: b1}
  - {at: 1m30s734ms, fault: power-cut, bolt: clone-60000}
  - {at: 1m31s512ms, do: edit, envoys: "*"}
  - {at: 1m33s912ms, do: edit, envoys: "*"}
  - {at: 1m36s312ms, do: edit, envoys: "*"}
  - {at: 1m38s712ms, do: edit, envoys: "*"}
  - {at: 1m41s112ms, do: edit, envoys: "*"}
  - {at: 1m43s512ms, do: edit, envoys: "*"}
  - {at: 1m45s912ms, do: edit, envoys: "*"}
  - {at: 1m48s944ms, fault: stop, bolt: b3}
  - {at: 1m48s944ms, do: remove, on: b4, bolt: b3, recovery: true}
  - {at: 1m49s580ms, do: count-envoys, on: b2}
  - {at: 1m58s426ms, do: read-failures, on: b2}
  - {at: 3m5s441ms, do: upgrade, on: b1, envoys: "*", signed: rightly}
  - {at: 3m6s528ms, do: upgrade, on: b1, envoys: slow62924-2.b3.example.com, signed: under another list}
  - {at: 3m28s581ms, do: list-upgrades, on: b2, bolt: b4}
  - {at: 3m31s513ms, do: list-upgrades, on: b2, bolt: b4}
  - {at: 3m36s538ms, fault: lose-disk, bolt: b1, until: 3m51s}
  - {at: 3m38s951ms, do: upgrade, on: b1, envoys: "*", signed: for other machines}
  - {at: 3m51s1ms, fault: power-cut, bolt: clone-60000}
  - {at: 3m51s1ms, fault: power-cut, bolt: thief-74281}
  - {at: 3m52s828ms, do: repair}
  - {at: 4m2s290ms, do: list-upgrades, on: b1, bolt: b1}
  - {at: 4m21s, do: remove, on: b4, bolt: b3, recovery: true}
  - {at: 5m6s228ms, do: list-upgrades, on: b2, bolt: b4}
  - {at: 5m11s228ms, do: repair, activate: true}
  - {at: 5m26s228ms, do: repair, activate: true}
  - {at: 5m41s228ms, do: repair, activate: true}

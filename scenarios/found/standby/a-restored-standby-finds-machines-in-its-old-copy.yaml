name: a restored standby finds machines in its old copy
about: It lists them for its dead primary before the other bolts do.
seed: 127008814
bytes: true
bolts: {count: 3, tier1: 5s, tier2: 10s, checkin: 10s, each: {b2: {tier1: 12s, standalone: false}, b1: {standalone: false, peers: {standby: b2, sync: none, journal: 2KiB}}}}
settle: 3m46s
allow_refusals: true
steps:
  - {at: 100ms, do: found, on: b1}
  - {at: 1s, do: admit, bolts: [b2, b3], by: b1}
  - {at: 31s, do: enroll, on: b1, envoys: 3, hostname: "db{n}.b1.example.com", beside: b2}
  - {at: 50s794ms, fault: keep-image, bolt: b2, as: b2-at-157907}
  - {at: 1m39s399ms, do: publish, on: b1, says: at 1m39s399ms on b1}
  - {at: 1m40s372ms, fault: crash, bolt: b2, until: 1m41s977ms}
  - {at: 1m40s472ms, do: publish, on: b1, says: at 1m40s472ms on b1}
  - {at: 1m40s572ms, do: publish, on: b1, says: at 1m40s572ms on b1}
  - {at: 1m40s672ms, do: publish, on: b1, says: at 1m40s672ms on b1, dry_run: first}
  - {at: 1m41s172ms, do: push, on: b1, bolt: b1, dry_run: first}
  - {at: 1m41s877ms, fault: crash, bolt: b1, until: 1m58s963ms}
  - {at: 1m46s43ms, do: promote, on: b2}
  - {at: 1m46s203ms, fault: keep-image, bolt: b2, as: b2-at-154272}
  - {at: 1m51s928ms, do: publish, on: b2, says: at 1m39s399ms on b1}
  - {at: 1m54s811ms, do: publish, on: b2, says: at 1m39s399ms on b1}
  - {at: 2m28s396ms, fault: crash-at-effect, bolt: b1, number: 55, until: 3m7s}
  - {at: 2m33s470ms, fault: agent-crash, envoys: "*", until: 2m41s711ms}
  - {at: 2m34s272ms, fault: copy-old-image, bolt: b2, image: b2-at-154272}
  - {at: 2m37s907ms, fault: old-image, bolt: b2, image: b2-at-157907}
  - {at: 2m43s260ms, do: compare-answers, on: b2, source: local}
  - {at: 3m32s, do: return, on: b1, bolt: b1}
  - {at: 3m32s, do: reseed, on: b1}
  - {at: 3m32s, do: reseed, on: b1}
  - {at: 3m32s, do: reseed, on: b2}
  - {at: 3m32s2ms, do: reseed, on: b1}
  - {at: 3m32s16ms, do: reseed, on: b2}
  - {at: 3m32s45ms, do: reseed, on: b1}
  - {at: 3m48s, do: repair, activate: false}
  - {at: 4m3s, do: repair, activate: false}
  - {at: 4m18s, do: repair, activate: false}

name: a bolt that has lost its disk serves a removed machine
about: >-
  A machine is taken out and its hostname is given to another key. Then its bolt loses its disk and joins again.
seed: 1
catches: sorted-list-ends-early
bolts: {count: 3, tier1: 8s, tier2: 1m, checkin: 10s, each: {b1: {standalone: false, peers: {standby: b2, sync: one, journal: 64MiB}}, b2: {standalone: false}}}
settle: 3m14s
allow_refusals: true
steps:
  - {at: 100ms, do: found, on: b1}
  - {at: 1s, do: admit, bolts: [b2, b3], by: b1}
  - {at: 32s, do: enroll, on: b3, envoys: 2, hostname: "web{n}.b3.example.com"}
  - {at: 1m11s339ms, fault: crash, bolt: b2, until: 1m14s736ms}
  - {at: 1m11s439ms, do: take-out, on: b1, envoy: web2.b3.example.com}
  - {at: 1m14s636ms, fault: crash, bolt: b1, until: 1m36s475ms}
  - {at: 1m45s354ms, fault: keep-image, bolt: b2, as: b2-at-110201}
  - {at: 1m50s201ms, fault: copy-old-image, bolt: b2, image: b2-at-110201}
  - {at: 1m53s407ms, do: enroll, on: b2, hostname: web2.b3.example.com}
  - {at: 2m4s566ms, fault: lose-disk, bolt: b3, until: 2m17s747ms}
  - {at: 2m34s785ms, do: repair}
  - {at: 2m48s, do: reseed, on: b1}
  - {at: 2m48s, do: reseed, on: b2}
  - {at: 2m58s, do: repair, activate: true}
  - {at: 3m13s, do: repair, activate: true}
  - {at: 3m28s, do: repair, activate: true}

name: a disk that fails while the start waits for the standby
about: A random scenario in which the bolts are right, although an oracle could easily hold it against them.
seed: 86011071
bolts: {count: 3, tier1: 5s, tier2: 1m, checkin: 10s, each: {b1: {standalone: false, peers: {standby: b2, sync: none, journal: 64MiB}}, b2: {standalone: false, peers: {standby: b1, sync: one, journal: 2KiB}}}}
settle: 100s
allow_refusals: true
steps:
  - {at: 100ms, do: found, on: b1}
  - {at: 500ms, do: invite, on: b1, as: for-b2}
  - {at: 1s, do: join, bolt: b2, with: for-b2}
  - {at: 2s, do: admit, bolts: b3, by: b1}
  - {at: 4s, do: enroll, on: b1, hostname: web1.b1.example.com, beside: b2}
  - {at: 4s, do: enroll, on: b1, hostname: web2.b1.example.com, beside: b1}
  - {at: 8s, fault: restart, bolt: b3}
  - {at: 9s345ms, do: take-out, on: b1, envoy: web2.b1.example.com}
  - {at: 9s379ms, fault: crash, bolt: b1, until: 36s99ms}
  - {at: 13s277ms, do: promote, on: b2, without_copy: false}
  - {at: 14s686ms, fault: keep-image, bolt: b2, as: b2-at-21558}
  - {at: 18s775ms, do: enroll, on: b2, hostname: web2.b1.example.com}
  - {at: 21s558ms, fault: copy-old-image, bolt: b2, image: b2-at-21558}
  - {at: 34s184ms, do: enroll, on: b1, hostname: at34184.b1.example.com}
  - {at: 34s186ms, fault: disk-fsync, bolt: b2, until: 36s622ms}
  - {at: 34s215ms, do: reassign, on: b1, envoy: web1.b1.example.com, from: b1, to: b2}
  - {at: 1m5s, do: return, on: b1, bolt: b1}
  - {at: 1m5s, do: reseed, on: b1}
  - {at: 1m5s, do: reseed, on: b2}

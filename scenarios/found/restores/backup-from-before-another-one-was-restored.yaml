name: a backup from before another one was restored
about: A random scenario in which the bolts are right, although an oracle could easily hold it against them.
seed: 89009007
catches: sb-10-reseeds-unasked
bolts: {count: 2, tier1: 5s, tier2: 1m, checkin: 10s, each: {b1: {standalone: false, peers: {standby: b2, sync: one, journal: 2KiB}}, b2: {standalone: false}}}
settle: 100s
allow_refusals: true
steps:
  - {at: 100ms, do: found, on: b1}
  - {at: 500ms, do: invite, on: b1, as: for-b2}
  - {at: 1s, do: join, bolt: b2, with: for-b2}
  - {at: 4s, do: enroll, on: b1, hostname: web1.b1.example.com, beside: b2}
  - {at: 4s, do: enroll, on: b1, hostname: web2.b1.example.com, beside: b1}
  - {at: 8s2ms, fault: disk-fsync, bolt: b2, until: 19s385ms}
  - {at: 8s4ms, do: take-out, on: b1, envoy: web1.b1.example.com}
  - {at: 9s96ms, fault: keep-image, bolt: b1, as: b1-at-17024}
  - {at: 13s456ms, fault: copy-full, bolt: b2, until: 16s15ms}
  - {at: 13s479ms, do: enroll, on: b1, hostname: at13479.b1.example.com}
  - {at: 13s580ms, fault: keep-image, bolt: b1, as: b1-at-19024}
  - {at: 17s24ms, fault: old-image, bolt: b1, image: b1-at-17024}
  - {at: 19s24ms, fault: old-image, bolt: b1, image: b1-at-19024}
  - {at: 49s, do: reseed, on: b1}
  - {at: 49s, do: reseed, on: b2}

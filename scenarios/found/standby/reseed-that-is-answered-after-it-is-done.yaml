name: a reseed that is answered after it is done
about: A random scenario in which the bolts are right, although an oracle could easily hold it against them.
seed: 86010668
bolts: {count: 2, tier1: 5s, tier2: 1m, checkin: 10s, each: {b1: {standalone: false, peers: {standby: b2, sync: one, journal: 64MiB}}, b2: {standalone: false}}}
settle: 100s
allow_refusals: true
steps:
  - {at: 100ms, do: found, on: b1}
  - {at: 500ms, do: invite, on: b1, as: for-b2}
  - {at: 1s, do: join, bolt: b2, with: for-b2}
  - {at: 4s, do: enroll, on: b1, hostname: web1.b1.example.com, beside: b1}
  - {at: 4s, do: enroll, on: b1, hostname: web2.b1.example.com, beside: b2}
  - {at: 4s, do: enroll, on: b1, hostname: web3.b1.example.com, beside: b2}
  - {at: 8s, fault: keep-image, bolt: b1, as: fork-at-8000}
  - {at: 8s23ms, do: pin, on: b1, hostname: web3.b1.example.com, to: b2}
  - {at: 8s150ms, fault: crash, bolt: b2, until: 22s763ms}
  - {at: 8s150ms, fault: old-image, bolt: b1, image: fork-at-8000}
  - {at: 8s735ms, do: take-out, on: b1, envoy: web3.b1.example.com}
  - {at: 8s737ms, do: publish, on: b1, says: at 8s737ms}
  - {at: 14s145ms, fault: disk-slow, bolt: b1, by: 300ms, until: 15s968ms}
  - {at: 14s174ms, do: reassign, on: b1, envoy: web2.b1.example.com, from: b1, to: b2}
  - {at: 14s196ms, do: reassign, on: b1, envoy: web2.b1.example.com, from: b1, to: b2}
  - {at: 14s667ms, fault: clock-jump, bolt: b1, by: -1d}
  - {at: 20s1ms, do: set-sync, bolt: b1, sync: none}
  - {at: 20s79ms, do: set-sync, bolt: b1, sync: one}
  - {at: 23s770ms, do: reseed, on: b1}
  - {at: 23s772ms, do: take-out, on: b1, envoy: web1.b1.example.com}
  - {at: 27s542ms, fault: disk-slow, bolt: b2, by: 20ms, until: 28s}
  - {at: 27s542ms, do: pin, on: b1, hostname: web2.b1.example.com, to: b2}
  - {at: 27s594ms, do: publish, on: b1, says: at 27s594ms}
  - {at: 27s609ms, do: reseed, on: b1}
  - {at: 27s611ms, do: publish, on: b1, says: at 27s611ms}
  - {at: 27s626ms, fault: lose-disk, bolt: b1, until: 28s}
  - {at: 27s631ms, do: publish, on: b1, says: at 27s631ms}
  - {at: 27s667ms, do: reassign, on: b1, envoy: web2.b1.example.com, from: b1, to: b2}
  - {at: 31s626ms, do: promote, on: b2}
  - {at: 53s, do: reseed, on: b1}
  - {at: 53s, do: reseed, on: b2}
  - {at: 53s, do: reseed, on: b1}
  - {at: 53s, do: reseed, on: b2}

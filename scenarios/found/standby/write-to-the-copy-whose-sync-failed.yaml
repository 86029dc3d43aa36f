name: a write to the copy whose sync failed
about: A random scenario in which the bolts are right, although an oracle could easily hold it against them.
seed: 85014526
bolts: {count: 2, tier1: 5s, tier2: 1m, checkin: 10s, each: {b1: {standalone: false, peers: {standby: b2, sync: none, journal: 64MiB}}, b2: {standalone: false}}}
settle: 100s
allow_refusals: true
steps:
  - {at: 100ms, do: found, on: b1}
  - {at: 500ms, do: invite, on: b1, as: for-b2}
  - {at: 1s, do: join, bolt: b2, with: for-b2}
  - {at: 4s, do: enroll, on: b1, hostname: web1.b1.example.com, beside: b1}
  - {at: 4s, do: enroll, on: b1, hostname: web2.b1.example.com, beside: b1}
  - {at: 4s, do: enroll, on: b1, hostname: web3.b1.example.com, beside: b2}
  - {at: 7s992ms, do: pin, on: b1, hostname: web3.b1.example.com, to: b1}
  - {at: 8s, fault: lose-disk, bolt: b1, until: 12s684ms}
  - {at: 12s, do: promote, on: b2}
  - {at: 26s113ms, fault: disk-fsync, bolt: b2, until: 28s805ms}
  - {at: 26s114ms, do: take-out, on: b1, envoy: web1.b1.example.com}
  - {at: 26s142ms, do: take-out, on: b1, envoy: web2.b1.example.com}
  - {at: 26s184ms, do: publish, on: b1, says: at 26s184ms}
  - {at: 26s285ms, fault: crash, bolt: b1, until: 31s}
  - {at: 31s, do: promote, on: b2, without_copy: false}
  - {at: 31s, do: takeover, on: b2, bolt: b1}
  - {at: 36s62ms, do: enroll, on: b2, hostname: web3.b1.example.com}
  - {at: 56s, do: return, on: b1, bolt: b1}

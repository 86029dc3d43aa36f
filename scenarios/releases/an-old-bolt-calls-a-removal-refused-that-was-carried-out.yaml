name: an old bolt calls a removal refused that was carried out
about: The answer of the other bolt was lost.
seed: 112000212
bolts: {count: 2, tier1: 5s, tier2: 1m, checkin: 10s, each: {b1: {release: ab8d57b0, standalone: false, peers: {standby: b2, sync: one, journal: 2KiB}}, b2: {release: ab8d57b0, standalone: false, peers: {standby: b1, sync: one, journal: 2KiB}}}}
settle: 2m50s
steps:
  - {at: 100ms, do: found, on: b1}
  - {at: 1s, do: admit, bolts: [b2], by: b1}
  - {at: 30s, do: enrol, on: b1, envoys: 3, hostname: "web{n}.b1.example.com"}
  - {at: 1m424ms, do: drain, on: b2, bolt: b1, rate: 2}
  - {at: 1m2s145ms, fault: disk-slow, bolt: b1, by: 300ms, until: 1m3s115ms}
  - {at: 1m2s160ms, do: enrol, on: b2, hostname: at62162.b1.example.com}
  - {at: 1m2s180ms, do: take-out, on: b1, envoy: web3.b1.example.com}
  - {at: 1m2s526ms, do: install-servers, bolts: b2, version: 0.2.0+20260101000000}
  - {at: 3m4s, do: drain-order, on: b2, bolt: b1, order: activate}
  - {at: 3m9s, do: repair, activate: false}
  - {at: 3m24s, do: repair, activate: false}
  - {at: 3m39s, do: repair, activate: false}
expect:
  - {finally: {envoy: web3.b1.example.com, refused: [ENVOY_REMOVED]}}

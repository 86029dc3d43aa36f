name: a pair of two releases serves one hostname twice
about: The warning of the pair is true, although the earlier release names no shared hostnames.
seed: 110000127
bolts: {count: 2, tier1: 5s, tier2: 10s, checkin: 10s, each: {b1: {standalone: false, peers: {standby: b2, sync: none, journal: 64MiB}}, b2: {standalone: false}}}
settle: 2m50s
steps:
  - {at: 100ms, do: found, on: b1}
  - {at: 1s, do: admit, bolts: [b2], by: b1}
  - {at: 30s, do: enrol, on: b1, envoys: 3, hostname: "web{n}.b1.example.com", dry_run: first}
  - {at: 1m, fault: partition, groups: [[b1], [b2]], until: 1m12s445ms}
  - {at: 1m100ms, do: enrol, on: b1, hostname: twice60000.b1.example.com, dry_run: first}
  - {at: 1m8s, do: promote, on: b2}
  - {at: 1m9s, do: enrol, on: b2, hostname: twice60000.b1.example.com}
  - {at: 1m45s681ms, fault: crash-at-write, bolt: b2, moment: before-sync, until: 3m10s691ms}
  - {at: 2m27s710ms, fault: partition, groups: [[b1], [b2]], until: 3m31s}
  - {at: 2m39s319ms, do: make-token, on: b1, as: spent-199319, hostnames: spent-199319-*}
  - {at: 3m19s319ms, do: take-out, on: b1, envoy: web1.b1.example.com}
  - {at: 3m24s820ms, do: downgrade, bolts: b2}
  - {at: 3m32s345ms, do: enrol-with, enrollment_token: spent-199319, hostname: spent-199319-second.b1.example.com, via: b2}
  - {at: 3m35s557ms, do: return, on: b1, bolt: b1}
  - {at: 3m56s, do: return, on: b1, bolt: b1}
  - {at: 4m6s, do: repair, activate: true}
  - {at: 4m21s, do: repair, activate: true}
  - {at: 4m36s, do: repair, activate: true}
expect:
  - {sometimes: {on: b1, check: hostname twice60000.b1.example.com, is: warning}, from: 3m30s}
  - {finally: {envoy: web1.b1.example.com, refused: [ENVOY_REMOVED]}}

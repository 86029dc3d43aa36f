name: an earlier bolt counts the machines of a stopped primary
about: >-
  It has declared that bolt dead, and its last heartbeat is not stale yet.
seed: 148004094
bolts: {count: 2, tier1: 5s, tier2: 1m, checkin: 8s, each: {b1: {standalone: false, peers: {standby: b2, sync: one, journal: 2KiB}}, b2: {standalone: false}}}
settle: 2m42s
steps:
  - {at: 100ms, do: found, on: b1}
  - {at: 1s, do: admit, bolts: [b2], by: b1}
  - {at: 30s, do: enrol, on: b1, envoys: 1, hostname: "web{n}.b1.example.com", dry_run: first}
  - {at: 31s, do: enrol, on: b1, envoys: 2, hostname: "db{n}.b1.example.com", beside: b2, dry_run: first}
  - {at: 1m12s837ms, do: downgrade, bolts: b2}
  - {at: 1m16s378ms, fault: partition, groups: [[b2], [b1]], until: 1m35s345ms}
  - {at: 1m16s382ms, do: take-out, on: b1, envoy: web1.b1.example.com}
  - {at: 1m16s778ms, do: take-out, on: b1, envoy: db1.b1.example.com}
  - {at: 1m29s217ms, fault: agent-rename, envoys: db2.b1.example.com, to: as89217-db2.b1.example.com}
  - {at: 1m34s345ms, do: takeover, on: b2, bolt: b1}
  - {at: 1m39s312ms, fault: stop, bolt: b1, until: 2m}
  - {at: 2m, fault: agent-rename, envoys: as89217-db2.b1.example.com, to: db2.b1.example.com}
  - {at: 2m35s, do: repair, activate: false}
  - {at: 2m50s, do: repair, activate: false}
  - {at: 3m5s, do: repair, activate: false}
expect:
  - {finally: {envoy: web1.b1.example.com, refused: [ENVOY_REMOVED]}}
  - {finally: {envoy: db2.b1.example.com, served_by: b2}}

name: ab8d57b0 serves before it has its machines back
about: A restored bolt of that release does not wait for its peers.

seed: 126000767
network: {latency: 10ms..60ms}
bolts: {count: 3, tier1: 5s, tier2: 1m, checkin: 15s, each: {b3: {release: ab8d57b0}, b1: {release: ab8d57b0}, b2: {release: ab8d57b0}}}
settle: 3m10s
steps:
  - {at: 100ms, do: found, on: b1}
  - {at: 1s, do: admit, bolts: [b2, b3], by: b1}
  - {at: 30s, do: enrol, on: b1, envoys: 3, hostname: "web{n}.b1.example.com"}
  - {at: 31s, do: enrol, on: b2, envoys: 5, hostname: "web{n}.b2.example.com", dry_run: first}
  - {at: 32s, do: enrol, on: b3, envoys: 7, hostname: "web{n}.b3.example.com"}
  - {at: 59s, do: make-token, on: b1, as: t1x60000, hostnames: t1x60000-*, uses: 3, ttl: 30d, dry_run: first}
  - {at: 59s2ms, do: make-token, on: b2, as: t4x60002, hostnames: t4x60002-*, uses: 2, ttl: 1m}
  - {at: 1m, do: enrol-with, enrollment_token: t1x60000, hostname: "t1x60000-2-{n}.b2.example.com", envoys: 2}
  - {at: 1m1ms, do: token-uses, on: b2, enrollment_token: t1x60000}
  - {at: 1m2ms, do: backup, bolt: b2, as: at-60002}
  - {at: 1m21s100ms, do: enrol-with, enrollment_token: t1x60000, hostname: "t1x60000-3-{n}.b1.example.com", envoys: 1, via: b3}
  - {at: 1m45s565ms, do: restore, bolt: b2, backup: at-60002, keep_config: false}
  - {at: 4m18s, do: repair, activate: true}
  - {at: 4m33s, do: repair, activate: true}
  - {at: 4m48s, do: repair, activate: true}
expect:
  - {finally: {on: b2, serves: 7}}

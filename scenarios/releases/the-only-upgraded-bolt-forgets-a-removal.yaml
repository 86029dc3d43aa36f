name: the only upgraded bolt forgets a removal
about: Its peer runs the earlier release, and so cannot give the removal back after a restore.
bolts: {count: 2, tier1: 5s, tier2: 1m, checkin: 5s, each: {b2: {release: ab8d57b0}}}
settle: 2m30s
steps:
  - {at: 100ms, do: found, on: b1}
  - {at: 1s, do: admit, bolts: [b2], by: b1}
  - {at: 30s, do: enrol, on: b1, envoys: 4, hostname: "web{n}.b1.example.com"}
  - {at: 59s1ms, do: make-token, on: b1, as: t4x60001, hostnames: t4x60001-*, uses: 2, ttl: 2m}
  - {at: 1m1ms, do: backup, bolt: b1, as: at-60001}
  - {at: 1m2s, fault: agent-crash, envoys: web2.b1.example.com, until: 1m20s}
  - {at: 1m2s, fault: partition, groups: [[b1], [b2]], until: 1m6s}
  - {at: 1m2s848ms, do: take-out, on: b1, envoy: web2.b1.example.com, replace: false, by_key: false}
  - {at: 1m5s570ms, do: restore, bolt: b1, backup: at-60001, keep_config: true}
  - {at: 2m21s, do: repair, activate: false}
  - {at: 2m36s, do: repair, activate: false}
  - {at: 2m51s, do: repair, activate: false}
expect:
  - {finally: {envoy: web2.b1.example.com, served_by: b1}}

name: machines are handed on before they have heard of their first move
about: They are off, and still name their first bolt. That bolt is not drained until they have arrived somewhere.
seed: 31904
bolts: {count: 6, tier1: 5s, tier2: 1m, checkin: 10s, each: {}}
settle: 2m50s
allow_refusals: true
steps:
  - {at: 100ms, do: found, on: b1}
  - {at: 1s, do: admit, bolts: [b2, b3], by: b1}
  - {at: 30s, do: enroll, on: b1, envoys: 3, hostname: "web{n}.b1.example.com"}
  - {at: 1m, do: enroll, on: b3, envoys: 4, hostname: "slow60000-{n}.b3.example.com"}
  - {at: 1m3s, do: drain, on: b3, bolt: b3, rate: 1}
  - {at: 1m4s489ms, do: drain-order, on: b3, bolt: b3, order: pause}
  - {at: 1m4s689ms, fault: restart, bolt: b3}
  - {at: 1m7s, do: drain-status, on: b3, bolt: b3}
  - {at: 1m9s940ms, do: drain-order, on: b3, bolt: b3, order: resume, dry_run: first}
  - {at: 1m10s233ms, fault: crash, bolt: b3, until: 1m14s87ms}
  - {at: 1m11s726ms, fault: agent-crash, envoys: "*", until: 3m34s}
  - {at: 1m39s514ms, do: enroll, on: b1, envoys: 4, hostname: "slow99514-{n}.b1.example.com"}
  - {at: 1m42s514ms, do: drain, on: b1, bolt: b1, rate: 1}
  - {at: 1m42s827ms, do: drain-order, on: b1, bolt: b1, order: cancel}
  - {at: 1m46s514ms, do: drain-status, on: b1, bolt: b1}
  - {at: 1m51s961ms, do: drain-order, on: b1, bolt: b1, order: resume}
  - {at: 2m937ms, do: follow-advice}
  - {at: 2m32s845ms, do: drain-status, on: b3, bolt: b3}
  - {at: 3m25s137ms, do: count-envoys, on: b1, of: b2, hostname: web*}
  - {at: 3m25s194ms, do: count-envoys, on: b3, status: degraded, reachability: online}
  - {at: 3m27s980ms, do: read-envoys, on: b4, of: b2, sort: drift, offset: 11, source: fanout, limit: 3, pages: 12, gap: 2s}
  - {at: 4m9s, do: repair, activate: false}
  - {at: 4m24s, do: repair, activate: false}
  - {at: 4m39s, do: repair, activate: false}

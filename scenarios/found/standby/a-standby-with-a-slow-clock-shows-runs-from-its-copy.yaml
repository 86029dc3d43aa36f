name: a standby with a slow clock shows runs from its copy
about: The standby restarts while its primary is off, and dates its copy by the primary's clock.
seed: 106000590
bolts: {count: 2, tier1: 5s, tier2: 1m, checkin: 10s, each: {b2: {clock: -40000ms, standalone: true}, b1: {standalone: true, peers: {standby: b2, sync: none, journal: 64MiB}}}}
settle: 2m50s
allow_refusals: true
steps:
  - {at: 100ms, do: found, on: b1}
  - {at: 1s, do: admit, bolts: [b2], by: b1}
  - {at: 30s, do: enroll, on: b1, envoys: 2, hostname: "web{n}.b1.example.com"}
  - {at: 31s, do: enroll, on: b1, envoys: 2, hostname: "db{n}.b1.example.com", beside: b2}
  - {at: 50s, do: publish, on: b2, says: to be read}
  - {at: 59s500ms, do: make-token, on: b1, as: behind-60000, hostnames: "*", uses: 3}
  - {at: 1m, fault: crash, bolt: b2, until: 1m9s680ms}
  - {at: 1m9s580ms, fault: power-cut, bolt: b1, until: 1m33s296ms}
  - {at: 1m10s314ms, fault: disk-read-only, bolt: b2, until: 1m37s}
  - {at: 1m24s47ms, do: show-run, on: b2, machine: web2.b1.example.com}
  - {at: 1m41s640ms, do: return, on: b1, bolt: b1}
  - {at: 1m43s640ms, do: rebalance, on: b2}
  - {at: 2m1s640ms, do: enroll-with, enrollment_token: behind-60000, hostname: late60000.b1.example.com, via: b2}
  - {at: 2m12s, do: repair, activate: true}
  - {at: 2m27s, do: repair, activate: true}
  - {at: 2m42s, do: repair, activate: true}

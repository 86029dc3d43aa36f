name: a slow sync outlasts the fault of its disk
about: >-
  A sync that began just before the disk recovered takes its full time, so a row is stored late although no fault is
  in force.
seed: 140000275
bolts: {count: 3, tier1: 2s, tier2: 1m, checkin: 10s}
settle: 2m26s
allow_refusals: true
steps:
  - {at: 100ms, do: found, on: b1}
  - {at: 1s, do: admit, bolts: [b2, b3], by: b1}
  - {at: 30s, do: enroll, on: b1, envoys: 3, hostname: "web{n}.b1.example.com"}
  - {at: 1m45s410ms, fault: crash, bolt: b2, until: 1m53s910ms}
  - {at: 1m53s410ms, do: takeover, on: b1, bolt: b2}
  - {at: 3m20s, fault: disk-slow, bolt: b3, by: 20s, until: 4m1s}
  - {at: 3m20s, do: publish, on: b2, says: for machines in trouble, dry_run: first}
  - {at: 3m20s, fault: resource-fails, envoys: web3.b1.example.com, resource: directory /srv/scenario}
  - {at: 3m22s, do: invite, on: b3, as: in-trouble}
  - {at: 3m25s961ms, do: doctor, on: b2}
  - {at: 3m41s204ms, do: show-bolt, on: b3, bolt: b2}
  - {at: 3m43s93ms, do: evidence, on: b2, limit: 1, bolt: b2}
  - {at: 4m999ms, do: doctor, on: b1}
  - {at: 4m999ms, do: doctor, on: b2}
  - {at: 4m999ms, do: doctor, on: b3, dry_run: first}
  - {at: 4m5s999ms, fault: stop, bolt: b1, until: 4m6s999ms}
  - {at: 4m7s499ms, fault: stop, bolt: b2, until: 4m8s499ms}
  - {at: 4m8s999ms, fault: stop, bolt: b3, until: 4m9s999ms}
  - {at: 4m15s499ms, do: repair, activate: false}
  - {at: 4m30s499ms, do: repair, activate: false}
  - {at: 4m45s499ms, do: repair, activate: false}
expect:
  - {finally: {that: all rosters equal}}

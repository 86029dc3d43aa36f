name: a primary without a database is removed while it waits
about: The standby no longer answers a removed primary, so one that has lost its disk never gets its database back.
seed: 115000773
bolts: {count: 5, tier1: 5s, tier2: 1m, checkin: 10s, each: {b1: {standalone: false, peers: {standby: b2, sync: one, journal: 64MiB}}, b2: {standalone: false}}}
settle: 2m50s
allow_refusals: true
steps:
  - {at: 100ms, do: found, on: b1}
  - {at: 1s, do: admit, bolts: [b2, b3], by: b1}
  - {at: 31s, do: enroll, on: b1, envoys: 1, hostname: "db{n}.b1.example.com", beside: b2, dry_run: first}
  - {at: 1m1s772ms, fault: partition, groups: [[b1, b3], [b2, b4, b5]], until: 2m8s214ms}
  - {at: 1m3s786ms, fault: lose-disk, bolt: b1, until: 1m17s305ms}
  - {at: 2m806ms, do: mark, bolt: b1, as: b1-before-120806}
  - {at: 2m4s628ms, do: remove-signed, on: b2, bolt: b1, cut: b1-before-120806, former: true, dry_run: first}
  - {at: 3m48s, do: repair, activate: false}
  - {at: 4m3s, do: repair, activate: false}
  - {at: 4m18s, do: repair, activate: false}

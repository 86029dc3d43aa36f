name: a restored agent without a line fails over
about: It knows of no run and makes none, so its new bolt cannot count it as failing.

seed: 119008306
bolts: {count: 3, tier1: 5s, tier2: 1m, checkin: 10s, each: {b1: {standalone: false, peers: {standby: b2, sync: one, journal: 64MiB}}, b2: {standalone: false}}}
settle: 2m50s
allow_refusals: true
steps:
  - {at: 100ms, do: found, on: b1}
  - {at: 1s, do: admit, bolts: [b2, b3], by: b1}
  - {at: 31s, do: enroll, on: b1, envoys: 3, hostname: "db{n}.b1.example.com", beside: b2}
  - {at: 1m2s48ms, fault: agent-keep-image, envoys: "*", as: agents-at-193943}
  - {at: 1m21s880ms, fault: resource-fails, envoys: "*", resource: file /etc/scenario, until: 2m51s314ms}
  - {at: 1m43s946ms, do: publish, on: b3, says: at 1m43s946ms}
  - {at: 2m11s224ms, do: publish-crates, on: b3, says: at 2m11s221ms again, lines: [{match: web1.*, crates: [assets, accounts, tools, base]}], without: [file /etc/obsolete], edition: 1}
  - {at: 3m13s943ms, fault: agent-old-image, envoys: "*", copy: agents-at-193943}
  - {at: 4m24s823ms, fault: pause, bolt: b1, until: 4m53s}
  - {at: 4m30s491ms, do: promote, on: b2, without_copy: false}
  - {at: 5m18s, do: return, on: b1, bolt: b1}
  - {at: 5m20s, do: rebalance, on: b2}
  - {at: 5m28s, do: repair, activate: true}
  - {at: 5m43s, do: repair, activate: true}
  - {at: 5m58s, do: repair, activate: true}

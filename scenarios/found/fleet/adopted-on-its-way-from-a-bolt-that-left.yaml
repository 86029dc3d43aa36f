name: adopted on its way from a bolt that left
about: A third bolt adopts machines that a bolt handed over before it left. Lists and counts must not have them at the target too.
seed: 32936
bolts: {count: 4, tier1: 5s, tier2: 30s, checkin: 10s, tiny: [policy-page, copy-page, whole-fleet, fleet-commit], each: {}}
settle: 2m50s
allow_refusals: true
steps:
  - {at: 100ms, do: found, on: b1}
  - {at: 1s, do: admit, bolts: [b2, b3], by: b1}
  - {at: 30s, do: enroll, on: b1, envoys: 6, hostname: "web{n}.b1.example.com"}
  - {at: 31s, do: enroll, on: b2, envoys: 4, hostname: "web{n}.b2.example.com"}
  - {at: 1m24s813ms, do: read-runs, on: b1, number: 1, limit: 2, pages: 12, via: [b3, b3]}
  - {at: 1m24s813ms, do: read-failures, on: b3}
  - {at: 1m24s813ms, do: show-run, on: b3, machine: web4.b2.example.com, number: 6}
  - {at: 2m11s143ms, fault: reorder, share: 15%, by: 11s, until: 2m15s676ms}
  - {at: 2m29s187ms, do: count-envoys, on: b3, dry_run: true}
  - {at: 2m45s226ms, fault: reorder, share: 32%, by: 2s, until: 2m54s939ms}
  - {at: 2m45s932ms, fault: agent-crash-at-write, envoys: "*", until: 4m196ms, number: 0, moment: before}
  - {at: 2m46s523ms, fault: delay, by: 10ms..200ms, until: 3m7s181ms}
  - {at: 2m46s534ms, do: drain, on: b1, bolt: b1}
  - {at: 2m54s996ms, fault: delay, by: 200ms..2s, until: 2m56s516ms}
  - {at: 2m56s581ms, fault: resource-fails, envoys: web5.b1.example.com, until: 4m39s829ms, resource: file /etc/scenario}
  - {at: 2m58s426ms, fault: mtu, bytes: 500, to: b3, until: 4m26s500ms}
  - {at: 3m12s547ms, do: read-failures, on: b2, dry_run: first}
  - {at: 3m13s402ms, do: count-envoys, on: b2, hostname: web?.*, dry_run: first}
  - {at: 3m15s246ms, fault: stream-cut, to: b3, until: 4m39s113ms}
  - {at: 3m15s363ms, fault: mtu, bytes: 200, until: 3m19s53ms}
  - {at: 3m21s209ms, do: rebalance, on: b2, rate: 1}
  - {at: 3m22s190ms, fault: restart, bolt: b3}
  - {at: 3m26s758ms, fault: stream-cut, until: 4m43s401ms}
  - {at: 3m29s811ms, do: edit, envoys: web5.b1.example.com}
  - {at: 3m34s826ms, fault: clock-drift, bolt: b3, ppm: 16118, until: 3m57s774ms}
  - {at: 3m35s811ms, do: edit, envoys: web5.b1.example.com}
  - {at: 3m36s677ms, fault: loss, share: 19%, from: b3, until: 4m47s306ms}
  - {at: 3m41s811ms, do: edit, envoys: web5.b1.example.com}
  - {at: 3m47s811ms, do: edit, envoys: web5.b1.example.com}
  - {at: 3m53s811ms, do: edit, envoys: web5.b1.example.com}
  - {at: 4m1s331ms, do: leave, bolt: b1}
  - {at: 4m1s844ms, do: count-envoys, on: b3, hostname: "*.b3.example.com"}
  - {at: 4m19s51ms, do: push, on: b2, envoys: "*"}
  - {at: 4m36s159ms, do: show-run, on: b3, machine: web2.b3.example.com, number: 6, dry_run: true}
  - {at: 5m28s, do: leave, bolt: b1, dry_run: first}
  - {at: 5m33s, do: repair, activate: true}
  - {at: 5m48s, do: repair, activate: true}
  - {at: 6m3s, do: repair, activate: true}

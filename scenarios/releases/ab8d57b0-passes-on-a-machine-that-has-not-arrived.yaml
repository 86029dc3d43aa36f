name: ab8d57b0 passes on a machine that has not arrived
about: The first bolt is told that the machine has arrived, although it is switched off.

seed: 119005430
bolts: {count: 4, tier1: 5s, tier2: 1m, checkin: 8s, each: {b4: {release: ab8d57b0}}}
settle: 2m42s
steps:
  - {at: 100ms, do: found, on: b1}
  - {at: 1s, do: admit, bolts: [b2, b3, b4], by: b1}
  - {at: 30s, do: enrol, on: b1, envoys: 2, hostname: "web{n}.b1.example.com", dry_run: first}
  - {at: 38s, fault: agent-crash, envoys: web1.b1.example.com, until: 3m40s}
  - {at: 1m22s496ms, do: drain-order, on: b4, bolt: b1, order: pause, dry_run: first}
  - {at: 1m26s297ms, do: follow-advice}
  - {at: 1m35s389ms, do: drain, on: b4, bolt: b4, rate: 2, dry_run: first}
  - {at: 3m2s307ms, do: drain-order, on: b3, bolt: b1, order: resume}
  - {at: 4m40s, do: drain-order, on: b1, bolt: b4, order: activate, dry_run: first}
  - {at: 4m45s, do: repair, activate: false}
  - {at: 5m, do: repair, activate: false}
  - {at: 5m15s, do: repair, activate: false}
expect:
  - {finally: {envoy: web1.b1.example.com, served_by: b3}}

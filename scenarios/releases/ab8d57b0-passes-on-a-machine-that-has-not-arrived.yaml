name: ab8d57b0 passes on a machine that has not arrived
about: The first bolt is told that the machine has arrived, although it is switched off.
bolts: {count: 4, tier1: 5s, tier2: 1m, checkin: 8s, each: {b4: {release: ab8d57b0}}}
settle: 2m42s
steps:
  - {at: 100ms, do: found, on: b1}
  - {at: 1s, do: admit, bolts: [b2, b3, b4], by: b1}
  - {at: 30s, do: enroll, on: b1, envoys: 2, hostname: "web{n}.b1.example.com"}
  - {at: 38s, fault: agent-crash, envoys: web1.b1.example.com, until: 3m40s}
  - {at: 1m26s, do: drain, on: b1, bolt: b1, to: b4}
  - {at: 1m35s, do: drain, on: b4, bolt: b4, to: b3}
  - {at: 3m2s, do: drain-order, on: b3, bolt: b1, order: resume}
  - {at: 4m40s, do: drain-order, on: b1, bolt: b4, order: activate}
  - {at: 4m45s, do: repair, activate: false}
expect:
  - {finally: {envoy: web1.b1.example.com, served_by: b3}}

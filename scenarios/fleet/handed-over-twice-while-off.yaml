name: handed over twice while off
about: Two servers are drained and switched off, one after the other, while a machine is off.
bolts: {count: 3, tier1: 5s, checkin: 30s}
steps:
  - {at: 0s, do: found, on: b1}
  - {at: 1s, do: admit, bolts: [b2, b3], by: b1}
  - {at: 20s, do: enroll, on: b2, envoys: 2, hostname: "web{n}.b2.example.com"}
  - {at: 90s, fault: agent-crash, envoys: web1.b2.example.com, until: 300s}
  - {at: 120s, do: drain, on: b1, bolt: b2, to: b3}
  - {at: 130s, fault: stop, bolt: b2, until: 500s}
  - {at: 140s, fault: restart, bolt: b3}
  - {at: 180s, do: drain, on: b1, bolt: b3, to: b1}
  - {at: 200s, fault: stop, bolt: b3, until: 500s}
expect:
  - {at: 450s, expect: {on: b1, serves: 2}}
settle: 3m

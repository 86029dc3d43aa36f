name: handed over to a new server
about: The target joined while the machine was off, so its agent does not know it. The source is off, and all others have restarted.
bolts: {count: 3, also: [new], tier1: 5s, checkin: 30s}
steps:
  - {at: 0s, do: found, on: b1}
  - {at: 1s, do: admit, bolts: [b2, b3], by: b1}
  - {at: 20s, do: enroll, on: b2, envoys: 2, hostname: "web{n}.b2.example.com"}
  - {at: 90s, fault: agent-crash, envoys: web1.b2.example.com, until: 300s}
  - {at: 100s, do: admit, bolts: [new], by: b1}
  - {at: 120s, do: drain, on: b1, bolt: b2, to: new}
  - {at: 150s, fault: power-cut, bolt: b2, until: 500s}
  - {at: 200s, fault: restart, bolt: new}
  - {at: 200s, fault: restart, bolt: b1}
  - {at: 210s, fault: restart, bolt: b3}
expect:
  - {at: 400s, expect: {envoy: web1.b2.example.com, served_by: new}}
settle: 3m

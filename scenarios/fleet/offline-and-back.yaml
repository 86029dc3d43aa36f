name: offline and back
about: >-
  Machines die and come back, and a bolt stands still for minutes: who is silent for two and a half of its check-ins is
  offline, who was only not heard is not, and a restart of the bolt changes neither.
rules: [CV-8]
bolts: {count: 2, tier1: 5s, checkin: 10s}
steps:
  - {at: 0s, do: found, on: b1}
  - {at: 5s, do: admit, bolts: [b2], by: b1}
  - {at: 40s, do: enroll, on: b1, envoys: 20, hostname: "web{n}.b1.example.com"}
  - {at: 100s, fault: agent-crash, envoys: "web1?.b1.example.com", until: 300s}
  - {at: 160s, fault: stop, bolt: b1, until: 180s}
  - {at: 400s, fault: pause, bolt: b1, until: 520s}
expect:
  - {at: 108s, expect: {on: b1, counts: {envoys: 20, offline: 0}}}
  - {at: 135s, expect: {on: b1, counts: {envoys: 20, offline: 10}}}
  - {at: 140s, expect: {envoy: web12.b1.example.com, offline: true}}
  - {at: 181s, expect: {on: b1, counts: {envoys: 20, offline: 10}}}
  - {at: 340s, expect: {on: b1, counts: {envoys: 20, offline: 0}}}
  - {at: 521s, expect: {on: b1, counts: {envoys: 20, offline: 0}}}
  - finally: {that: every envoy served}
  - finally: {on: b1, counts: {envoys: 20, offline: 0}}
settle: 120s

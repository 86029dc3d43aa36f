name: a herd after a cold restart
about: >-
  Power fails where the bolts are, and for half of the machines. All start again together, and every agent is back at its
  bolt before it would count as offline, however often it had asked in vain.
rules: [EV-4]
bolts: {count: 3, tier1: 5s, checkin: 60s}
steps:
  - {at: 0s, do: found, on: b1}
  - {at: 5s, do: admit, bolts: [b2, b3], by: b1}
  - {at: 30s, do: enroll, on: b1, envoys: 600, hostname: "web{n}.b1.example.com"}
  - {at: 30s, do: enroll, on: b1, envoys: 600, hostname: "web{n}.b2.example.com"}
  - {at: 300s, fault: agent-crash, envoys: "*.b1.example.com", until: 601s}
  - {at: 300s, fault: power-cut, bolt: b1, until: 600s}
  - {at: 300s, fault: power-cut, bolt: b2, until: 600s}
  - {at: 300s, fault: power-cut, bolt: b3, until: 600s}
expect:
  - {at: 299s, expect: {on: b1, counts: {envoys: 600, offline: 0}}}
  - {at: 755s, expect: {on: b1, counts: {envoys: 600, offline: 0}}}
  - {at: 755s, expect: {on: b2, counts: {envoys: 600, offline: 0}}}
  - finally: {on: b2, busiest_second: 30, since: 601s}
  - finally: {that: every envoy served}

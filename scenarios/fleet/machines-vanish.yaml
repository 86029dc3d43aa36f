name: machines vanish
about: >-
  Agents check in every five minutes. Ten machines lose power and are offline within a minute; an agent that is only
  restarted is not, and a restart of the bolt marks nobody.
bolts: {count: 2, tier1: 5s, checkin: 5m}
steps:
  - {at: 0s, do: found, on: b1}
  - {at: 5s, do: admit, bolts: [b2], by: b1}
  - {at: 20s, do: enroll, on: b1, envoys: 20, hostname: "web{n}.b1.example.com"}
  - {at: 100s, fault: agent-crash, envoys: "web1?.b1.example.com", until: 200s}
  - {at: 100s, fault: agent-crash, envoys: "web2.b1.example.com", until: 105s}
  - {at: 240s, fault: stop, bolt: b1, until: 250s}
expect:
  - {at: 115s, expect: {on: b1, counts: {envoys: 20, offline: 0}}}
  - {at: 125s, expect: {on: b1, counts: {envoys: 20, offline: 10}}}
  - {at: 215s, expect: {on: b1, counts: {envoys: 20, offline: 0}}}
  - {at: 320s, expect: {on: b1, counts: {envoys: 20, offline: 0}}}

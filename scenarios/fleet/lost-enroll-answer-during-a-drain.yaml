name: lost enroll answers while the owner starts draining
about: >-
  Agents enroll through another bolt than the owner of their hostnames, and the answers get lost. When they ask again the
  owner is being drained, so routing leads nowhere; but they are on its record, so they get their placement back, check
  in there, and leave with the drain like everybody else.
rules: [EN-3]
bolts: {count: 2, tier1: 10s, checkin: 10s}
steps:
  - {at: 0s, do: found, on: b1}
  - {at: 5s, do: admit, bolts: [b2], by: b1}
  - {at: 55s, fault: crash, bolt: b1, until: 70s}
  - {at: 60s, do: enroll, on: b2, envoys: 20, hostname: "web{n}.b1.example.com"}
  - {at: 65s, fault: lost-answer, envoys: "*.b1.example.com", says: enrolled, until: 140s}
  - {at: 130s, do: drain, on: b2, bolt: b1, rate: 5}
expect:
  - {at: 139s, expect: {envoy: web1.b1.example.com, served_by: nobody}}
  - finally: {that: every envoy served}
  - finally: {on: b2, serves: 20}
  - finally: {on: b1, serves: 0}

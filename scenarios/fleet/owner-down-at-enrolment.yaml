name: owner down at enrolment
about: >-
  Agents ask for a place while the bolt that owns their hostnames is dead. They are told to come back, nobody else takes
  them, and they are in as soon as the owner is back.
rules: [EN-5]
bolts: {count: 3, tier1: 10s, checkin: 10s}
steps:
  - {at: 0s, do: found, on: b1}
  - {at: 5s, do: admit, bolts: [b2, b3], by: b1}
  - {at: 60s, fault: power-cut, bolt: b3, until: 180s}
  - {at: 90s, do: enroll, on: b1, envoys: 20, hostname: "web{n}.b3.example.com"}
expect:
  - {at: 179s, expect: {envoy: web1.b3.example.com, served_by: nobody}}
  - {at: 179s, expect: {on: b1, serves: 0}}
  - {at: 179s, expect: {on: b2, serves: 0}}
  - finally: {on: b3, serves: 20}
  - finally: {that: every envoy served}

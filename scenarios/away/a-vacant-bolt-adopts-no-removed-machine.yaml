name: a vacant bolt adopts no removed machine
about: It is cut off, and the removal was confirmed without it. The machine of a dead bolt asks it for adoption.
bolts: {count: 3, tier1: 5s, checkin: 10s}
settle: 2m
allow_refusals: true
steps:
  - {at: 0s, do: found, on: b1}
  - {at: 1s, do: admit, bolts: [b2, b3], by: b1}
  - {at: 10s, do: publish, on: b1, says: one}
  - {at: 20s, do: enroll, on: b3, envoys: 2, hostname: "web{n}.b3.example.com"}
  - {at: 40s, do: drain, on: b1, bolt: b2}
  - {at: 55s, fault: agent-crash, envoys: "web1.b3.example.com", until: 200s}
  - {at: 60s, fault: stop, bolt: b3, until: 20m}
  - {at: 100s, do: takeover, on: b1, bolt: b3}
  - {at: 150s, fault: partition, groups: [[b1], [b2]], until: 10m}
  - {at: 180s, id: out, do: take-out, on: b1, envoy: web1.b3.example.com}
  - {at: 190s, fault: stop, bolt: b1, until: 8m}
expect:
  - {at: 189s, expect: {answer: out, is: [taken-out], confirmed: true}}
  - {never: {envoy: web1.b3.example.com, served_by: b2}}

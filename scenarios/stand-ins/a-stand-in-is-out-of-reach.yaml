name: a stand-in is out of reach
about: No other bolt takes its place, since both could give one name. The machine waits until it is declared dead.
bolts: {count: 3, tier1: 5s, checkin: 10s}
settle: 2m
steps:
  - {at: 0s, do: found, on: b1}
  - {at: 1s, do: admit, bolts: [b2, b3], by: b1}
  - {at: 10s, do: publish, on: b1, says: one}
  - {at: 15s, do: make-token, on: b1, as: many, hostnames: "*.example.com", uses: 50}
  - {at: 30s, do: drain, on: b1, bolt: b3, to: b2}
  - {at: 50s, fault: power-cut, bolt: b2, until: 5m}
  - {at: 60s, do: enroll-with, enrollment_token: many, hostname: new.b3.example.com, via: b1}
  - {at: 150s, do: takeover, on: b1, bolt: b2}
  - {at: 6m, do: return, on: b1, bolt: b2}
expect:
  - {at: 145s, expect: {envoy: new.b3.example.com, served_by: nobody}}
  - {at: 290s, expect: {envoy: new.b3.example.com, served_by: b1}}

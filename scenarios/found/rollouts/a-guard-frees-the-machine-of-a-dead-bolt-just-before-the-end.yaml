name: a guard frees the machine of a dead bolt just before the end
about: >-
  A bolt adopts the machine when its guard has taken the version back. The third bolt lists it as unserved until the
  next heartbeat of that bolt, which is no wrong answer.
bolts: {count: 3, tier1: 60s, checkin: 5s}
seed: 3
settle: 6m
steps:
  - {at: 0s, do: found, on: b1}
  - {at: 1s, do: admit, bolts: [b2, b3], by: b1}
  - {at: 10s, do: enroll, on: b2, envoys: 1, hostname: "web{n}.b2.example.com"}
  - {at: 20s, do: publish, on: b1, says: old}
  - {at: 102s, do: publish, on: b2, says: bad, plan: {waves: [rest], guard: 10m}, harm: {does: cuts-off}}
  - {at: 110s, fault: power-cut, bolt: b2}
  - {at: 400s, do: takeover, on: b1, bolt: b2}
expect:
  - {at: 109s, expect: {envoy: web1.b2.example.com, harmed: cuts-off}}
  - {at: 700s, expect: {envoy: web1.b2.example.com, served_by: nobody}}
  - {finally: {that: every envoy served}}

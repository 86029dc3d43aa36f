name: a bolt substitutes for a drained one
about: The drain does not wait for dead machines for ever, and a rebalance brings the new ones home.
bolts: {count: 2, tier1: 5s, checkin: 10s, forget_after: 1m}
settle: 1m
steps:
  - {at: 0s, do: found, on: b1}
  - {at: 1s, do: admit, bolts: b2, by: b1}
  - {at: 5s, do: publish, on: b1, says: old}
  - {at: 8s, do: make-token, on: b1, as: web, hostnames: "{id}.web.b1.example.com", uses: 100}
  - {at: 10s, do: enroll-with, enrollment_token: web, envoys: 3, hostname: "{id}"}

  - {at: 30s, fault: agent-crash, envoys: "*.web.b1.example.com"}
  - {at: 35s, do: drain, on: b1, bolt: b1}
  - {at: 50s, do: enroll-with, enrollment_token: web, envoys: 2, hostname: "{id}"}
  - {at: 4m, do: drain-order, on: b1, bolt: b1, order: activate}
  - {at: 4m20s, do: rebalance, on: b2}
expect:
  - {at: 70s, expect: {on: b2, serves: 2}}
  - {at: 3m, expect: {forgotten: true, exactly: 3}}
  - {finally: {on: b1, serves: 2}}

name: a rebalance does not wait for forgotten machines
about: >-
  Two ephemeral machines are cut off with the bolt to which they belong. The substitute forgets them and ends
  its rebalance. When they come back, it serves them, and has broken no promise.
bolts: {count: 2, tier1: 5s, checkin: 10s, forget_after: 1m}
settle: 2m
steps:
  - {at: 0s, do: found, on: b1}
  - {at: 1s, do: admit, bolts: b2, by: b1}
  - {at: 8s, do: make-token, on: b1, as: web, hostnames: "{id}.web.b1.example.com", uses: 100}
  - {at: 10s, do: drain, on: b1, bolt: b1}
  - {at: 20s, do: enroll-with, enrollment_token: web, envoys: 2, hostname: "{id}"}
  - {at: 40s, do: drain-order, on: b1, bolt: b1, order: activate}
  - {at: 59s, fault: isolate, bolts: b1, until: 140s}
  - {at: 60s, do: rebalance, on: b2}
expect:
  - {at: 139s, expect: {on: b2, serves: 0}}
  - {finally: {on: b2, serves: 2}}

name: a standby serves machines that its primary forgot
about: Its copy has forgotten them too, and their receipts bring them back.
bolts: {count: 2, each: {b1: {peers: {standby: b2}}}, tier1: 5s, checkin: 10s, forget_after: 1m}
settle: 2m
steps:
  - {at: 0s, do: found, on: b1}
  - {at: 1s, do: admit, bolts: b2, by: b1}
  - {at: 5s, do: publish, on: b1, says: old}
  - {at: 8s, do: make-token, on: b1, as: web, hostnames: "{id}.web.b1.example.com", uses: 100}
  - {at: 10s, do: enroll-with, enrollment_token: web, envoys: 3, hostname: "{id}"}

  - {at: 30s, until: 4m, fault: agent-crash, envoys: "*.web.b1.example.com"}
  - {at: 3m, fault: crash, bolt: b1}
  - {at: 3m30s, do: promote, on: b2}
expect:
  - {at: 3m50s, expect: {forgotten: true}}
  - {finally: {on: b2, serves: 3}}

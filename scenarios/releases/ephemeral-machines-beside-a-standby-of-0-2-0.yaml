name: ephemeral machines beside a standby of 0.2.0
about: No such token is made while it is a member, and nothing is forgotten while it has gone back.
bolts: {count: 2, each: {b1: {peers: {standby: b2}}, b2: {release: 0.2.0}}, tier1: 5s, checkin: 10s, forget_after: 1m}
settle: 2m
steps:
  - {at: 0s, do: found, on: b1}
  - {at: 1s, do: admit, bolts: b2, by: b1}
  - {at: 15s, id: early, do: make-token, on: b1, as: web, hostnames: "{id}.web.b1.example.com"}

  - {at: 20s, do: upgrade, bolts: b2}
  - {at: 40s, do: make-token, on: b1, as: web, hostnames: "{id}.web.b1.example.com", uses: 3}
  - {at: 45s, do: enrol-with, enrollment_token: web, envoys: 3, hostname: "{id}"}
  - {at: 70s, do: downgrade, release: 0.2.0, bolts: b2}
  - {at: 90s, fault: agent-leave, envoys: "*.web.b1.example.com"}
  - {at: 4m, do: upgrade, bolts: b2}
expect:
  - {finally: {answer: early, is: [BOLT_TOO_OLD]}}
  - {at: 3m50s, expect: {forgotten: false}}
  - {at: 3m50s, expect: {on: b1, check: ephemeral machines, is: warning}}
  - {finally: {forgotten: true}}

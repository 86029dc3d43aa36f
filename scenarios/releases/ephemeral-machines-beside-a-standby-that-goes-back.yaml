name: ephemeral machines beside a standby that goes back
about: Machines that have left are forgotten while the standby runs the last release.
bolts: {count: 2, each: {b1: {peers: {standby: b2}}, b2: {release: 0.7.0}}, tier1: 5s, checkin: 10s, forget_after: 1m}
settle: 2m
steps:
  - {at: 0s, do: found, on: b1}
  - {at: 1s, do: admit, bolts: b2, by: b1}

  - {at: 20s, do: upgrade, bolts: b2}
  - {at: 40s, do: make-token, on: b1, as: web, hostnames: "{id}.web.b1.example.com", uses: 3}
  - {at: 45s, do: enroll-with, enrollment_token: web, envoys: 3, hostname: "{id}"}
  - {at: 70s, do: downgrade, bolts: b2}
  - {at: 90s, fault: agent-leave, envoys: "*.web.b1.example.com"}
  - {at: 4m, do: upgrade, bolts: b2}
expect:
  - {at: 80s, expect: {on: b1, serves: 3}}
  - {at: 3m50s, expect: {forgotten: true}}
  - {finally: {on: b2, copy_of: b1, is: current}}

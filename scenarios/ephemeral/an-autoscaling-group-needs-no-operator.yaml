name: an autoscaling group needs no operator
about: Machines are replaced, and some are killed. Only those that run keep a seat, until all vanish and a check warns.
bolts: {count: 2, tier1: 5s, checkin: 10s, forget_after: 1m}
settle: 2m
steps:
  - {at: 0s, do: found, on: b1}
  - {at: 1s, do: admit, bolts: b2, by: b1}
  - {at: 5s, do: publish, on: b1, says: old}
  - {at: 8s, do: make-token, on: b1, as: web, hostnames: "{id}.web.b1.example.com", uses: 100}
  - {at: 10s, do: enroll-with, enrollment_token: web, envoys: 6, hostname: "{id}"}

  - {at: 30s, until: 3m, fault: machines-scale, enrollment_token: web, rate: 6/m, killed: 20%}
  - {at: 6m, fault: agent-crash, envoys: "*.web.b1.example.com"}
expect:
  - {at: 5m, expect: {forgotten: false, exactly: 6}}
  - {at: 5m, expect: {on: b1, counted: 6}}
  - {at: 5m, expect: {on: b1, check: ephemeral machines, is: ok}}
  - {finally: {forgotten: true}}
  - {finally: {on: b1, check: ephemeral machines, is: warning}}

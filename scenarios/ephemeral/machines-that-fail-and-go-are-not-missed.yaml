name: machines that fail and go are not missed
about: Failing machines sign off or are killed, and others run well. Every bolt warns of the first, also after a restart.
bolts: {count: 2, tier1: 5s, checkin: 10s, forget_after: 30s}
settle: 4m
steps:
  - {at: 0s, do: found, on: b1}
  - {at: 1s, do: admit, bolts: b2, by: b1}
  - {at: 5s, do: publish, on: b1, says: old}
  - {at: 8s, do: make-token, on: b1, as: web, hostnames: "{id}.web.bad.b1.example.com", uses: 9}
  - {at: 8s, do: make-token, on: b1, as: db, hostnames: "{id}.db.bad.b1.example.com", uses: 9}
  - {at: 8s, do: make-token, on: b1, as: good, hostnames: "{id}.web.b1.example.com", uses: 9}
  - {at: 10s, do: enroll-with, enrollment_token: web, envoys: 2, hostname: "{id}"}
  - {at: 10s, do: enroll-with, enrollment_token: db, envoys: 2, hostname: "{id}"}
  - {at: 10s, do: enroll-with, enrollment_token: good, envoys: 2, hostname: "{id}"}
  - {at: 15s, fault: resource-fails, envoys: "*.bad.*", resource: file /etc/scenario, until: 62s}
  - {at: 1m, fault: agent-leave, envoys: "*.web.*"}
  - {at: 1m, fault: agent-crash, envoys: "*.db.*"}
  - {at: 2m, fault: crash, bolt: b1, until: 2m5s}
expect:
  - {finally: {forgotten: true, envoys: "*"}}
  - {finally: {on: b2, check: failed machines, is: warning}}

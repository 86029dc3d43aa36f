name: killed machines keep their places after a failover
about: They have not signed off, and the dead bolt's last fleet lists them. So they are not forgotten, and a replacement waits.
bolts: {count: 2, tier1: 5s, checkin: 10s, each: {b1: {peers: {standby: b2}}}}
settle: 5m
allow_refusals: true
steps:
  - {at: 0s, do: found, on: b1}
  - {at: 1s, do: admit, bolts: b2, by: b1}
  - {at: 5s, do: publish, on: b1, says: good}
  - {at: 8s, do: make-token, on: b1, as: web, uses: 2, hostnames: "{id}.web.b1.example.com"}
  - {at: 10s, do: enroll-with, enrollment_token: web, envoys: 2, hostname: "{id}"}
  - {at: 1m, fault: crash, bolt: b1}
  - {at: 70s, do: promote, on: b2}
  - {at: 3m, fault: agent-crash, envoys: "*.web.b1.example.com"}
  - {at: 190s, do: enroll-with, enrollment_token: web, hostname: "{id}"}
expect:
  - {finally: {on: b2, serves: 2}}

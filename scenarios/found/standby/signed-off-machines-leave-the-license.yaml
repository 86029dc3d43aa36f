name: signed-off machines leave the license
about: After a failover, the standby keeps the records of machines that sign off, because the dead bolt's last fleet lists them. Their replacements get in all the same.
catches: signed-off-machines-fill-the-license
bolts: {count: 2, tier1: 5s, checkin: 10s, nodes: 6, license_mode: aggregate, each: {b1: {peers: {standby: b2}}}}
settle: 5m
steps:
  - {at: 0s, do: found, on: b1}
  - {at: 1s, do: admit, bolts: b2, by: b1}
  - {at: 5s, do: publish, on: b1, says: good}
  - {at: 8s, do: make-token, on: b1, as: web, uses: 100, hostnames: "{id}.web.b1.example.com"}
  - {at: 10s, do: enroll-with, enrollment_token: web, envoys: 4, hostname: "{id}"}
  - {at: 1m, fault: crash, bolt: b1}
  - {at: 70s, do: promote, on: b2}
  - {at: 3m, fault: agent-leave, envoys: "*.web.b1.example.com"}
  - {at: 190s, do: enroll-with, enrollment_token: web, envoys: 4, hostname: "{id}"}
expect:
  - {at: 4m, expect: {on: b2, serves: 8}}

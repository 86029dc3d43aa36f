name: two bolts halt and lapse in turn
about: A canary bakes at its primary, and is retired at the standby. The primary came back and ended each halt that the standby wrote.
seed: 660118
bolts: {count: 2, tier1: 5s, tier2: 1m, checkin: 10s, each: {b1: {peers: {standby: b2}}}}
settle: 20s
steps:
  - {at: 100ms, do: found, on: b1}
  - {at: 1s, do: admit, bolts: [b2], by: b1}
  - {at: 8s, do: publish-crates, on: b1, says: "a day", lines: [{match: "web*", crates: [base, web, checks], port: 8000}, {match: "db*", crates: [base, web, checks], port: 8000}]}
  - {at: 10s, do: enroll, on: [b1, b2], envoys: 6, hostname: "web{n}.{name}.example.com"}
  - {at: 10s, do: enroll, on: [b1, b2], envoys: 6, hostname: "db{n}.{name}.example.com"}
  - {at: 12s, do: make-token, on: b1, as: group, hostnames: "web-{id}.group.b1.example.com", uses: 8}
  - {at: 14s, do: enroll-with, enrollment_token: group, envoys: 5, hostname: "{id}"}
  - {at: 20s, fault: resource-fails, envoys: "db5.b1.example.com", resource: "symlink /opt/now"}
  - {at: 50s, fault: machines-retire, until: 3m30s, rate: "1/2m30s", after: 40s}
  - {at: 1m, do: publish-crates, on: b2, says: "a day", lines: [{match: "web*", crates: [base, web, checks], port: 8001}, {match: "db*", crates: [base, web, checks], port: 8001}], staged: true}
  - {at: 1m, fault: machines-scale, until: 3m30s, enrollment_token: group, rate: "1/m", killed: "50%"}
  - {at: 1m48s802ms, fault: crash, bolt: b1, until: 3m41s417ms}
  - {at: 2m13s802ms, do: promote, on: b2}
expect:
  - {at: 4m, expect: {on: b2, rows_of: b2, at_most: 20}}

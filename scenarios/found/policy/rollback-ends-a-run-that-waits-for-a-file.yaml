name: a rollback ends a run that waits for a file
about: >
  A machine behind a slow line still fetches the files of a version when a rollback withdraws it. The run ends with
  POLICY_WITHDRAWN, as it should. The oracle took that for a run that had failed for a file, because the restored
  version has the same files.
seed: 2027432
network: {between: 40ms, bandwidth: 2000kbit/s, queue: 1s, lines: [{site: shop, delay: 40ms..50ms, bandwidth: 500kbit/s, queue: 300ms}]}
bolts: {count: 1, tier1: 5s, tier2: 1m, checkin: 5s, also: [b3, b4], each: {b1: {segment: europe}, b3: {segment: asia}, b4: {segment: europe}}}
settle: 2m30s
steps:
  - {at: 100ms, do: found, on: b1}
  - {at: 1s, do: admit, bolts: [b3, b4], by: b1}
  - {at: 25s, do: enroll, on: b3, envoys: 4, hostname: "till{n}.b3.example.com", site: shop}
  - {at: 36s, do: publish-crates, on: b4, says: ports, lines: [{match: web2.b4.example.com, port: 8001, crates: [web]}, {match: web1.b1.example.com, port: 8001, crates: [web]}, {match: "*", port: 8001, crates: [web, assets]}], edition: 1}
  - {at: 40s, do: publish-crates, on: b4, says: at 40s, lines: [{match: web2.*, crates: [assets, accounts, tools, web], port: 82}, {match: web1.b2.example.com, crates: [base, web, accounts, db, assets], port: 81}, {match: "*", crates: [assets, accounts, tools]}], without: ["line /etc/my.cnf: port= in mysqld", file /etc/site.conf, "line /etc/my.cnf: port= in mysqld"], edition: 1}
  - {at: 40s200ms, do: publish-crates, on: b4, says: at 40s bad, lines: [{match: web2.*, crates: [assets, accounts, tools, web], port: 82}, {match: web1.b2.example.com, crates: [base, web, accounts, db, assets], port: 81}, {match: "*", crates: [assets, accounts, tools]}], without: ["line /etc/my.cnf: port= in mysqld", file /etc/site.conf, "line /etc/my.cnf: port= in mysqld"], edition: 1}
  - {at: 40s400ms, do: publish-crates, on: b4, says: at 40s worse, lines: [{match: web2.*, crates: [assets, accounts, tools, web], port: 82}, {match: web1.b2.example.com, crates: [base, web, accounts, db, assets], port: 81}, {match: "*", crates: [assets, accounts, tools]}], without: ["line /etc/my.cnf: port= in mysqld", file /etc/site.conf, "line /etc/my.cnf: port= in mysqld"], edition: 1}
  - {at: 40s600ms, do: roll-back-by, on: b4, versions: 2, dry_run: first}
expect:
  - {at: 45s500ms, expect: {envoy: till3.b3.example.com, status: failed}}
  - {at: 1m, expect: {envoy: till3.b3.example.com, status: converged}}

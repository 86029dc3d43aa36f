name: a run that the copy lacks
about: A standby cannot reach its primary, and its copy lacks the last run. It must not say that no bolt keeps that run.
seed: 2636
network: {between: 5ms..10ms}
bytes: true
bolts: {count: 2, tier1: 30s, tier2: 10s, checkin: 10s, each: {b1: {tier2: 7s, clock: 200ms, standalone: false, peers: {standby: b2, sync: none, journal: 2KiB}}, b2: {segment: far, drift: -10000, standalone: false}}}
settle: 6m10s
steps:
  - {at: 100ms, do: found, on: b1}
  - {at: 1s, do: admit, bolts: [b2], by: b1}
  - {at: 30s, do: enrol, on: b1, envoys: 3, hostname: "web{n}.b1.example.com", dry_run: first}
  - {at: 31s, do: enrol, on: b1, envoys: 3, hostname: "db{n}.b1.example.com", beside: b2}
  - {at: 1m32s791ms, do: push, on: b1, envoys: "*"}
  - {at: 1m34s638ms, do: publish-crates, on: b2, says: at 1m34s638ms, lines: [{match: db*, crates: [base, web, accounts, db], port: 83}, {match: "*.b2.example.com", crates: [assets, db, web, base]}, {match: web2.b1.example.com, crates: [web, tools, accounts, db, assets]}, {match: "*", crates: [assets, accounts, tools, base]}], without: [], edition: 4, flaw: files-missing, dry_run: first}
  - {at: 1m43s365ms, do: tamper-journal, bolt: b1, how: edit, entry: 12}
  - {at: 1m43s366ms, do: tamper-journal, bolt: b2, how: rehash, entry: 32}
  - {at: 1m43s387ms, do: reassign, on: b2, envoy: web3.b1.example.com, from: b1, to: b2}
  - {at: 1m43s396ms, fault: partition, groups: [[b2], [b1]], until: 3m5s783ms}
  - {at: 1m53s966ms, do: verify-journals, on: b2, dry_run: first}
  - {at: 1m55s851ms, do: read-journal, on: b2, of: nobody, since: 1m38s724ms, before: 14s134ms, limit: 200, pages: 12, via: [b2, b2]}
  - {at: 2m1s486ms, do: verify-journals, on: b1}
  - {at: 2m1s787ms, do: read-envoys, on: b1, hostname: db1.b1.example.com, status: converged, misplaced: true, sort: reachability, source: fanout, limit: 40, pages: 12, dry_run: first}
  - {at: 2m1s787ms, do: verify-journals, on: b2, of: b1, dry_run: first}
  - {at: 2m13s460ms, do: read-envoys, on: b2, policy: 1, offset: 0, limit: 3, pages: 12, dry_run: first}
  - {at: 2m13s460ms, do: count-envoys, on: b1, dry_run: first}
  - {at: 2m13s460ms, do: show-run, on: b2, machine: web3.b1.example.com, dry_run: first}
  - {at: 2m16s346ms, do: publish, on: b1, says: at 2m16s346ms on b1, dry_run: first}
  - {at: 2m16s350ms, do: mark, bolt: b1, as: b1-before-136350}
  - {at: 2m16s350ms, do: replace-recovery, on: b1, lost: true}
  - {at: 2m17s576ms, fault: crash, bolt: b2, until: 2m19s643ms}
  - {at: 2m17s676ms, do: publish, on: b1, says: at 2m17s676ms on b1, dry_run: first}
  - {at: 2m17s776ms, do: publish, on: b1, says: at 2m17s776ms on b1}
  - {at: 2m17s876ms, do: publish, on: b1, says: at 2m17s876ms on b1, dry_run: first}
  - {at: 2m18s376ms, do: push, on: b1, bolt: b1}
  - {at: 2m19s543ms, fault: crash, bolt: b1, until: 2m27s934ms}
  - {at: 2m20s133ms, do: show-recovery, on: b1}
  - {at: 2m25s363ms, do: promote, on: b2}
  - {at: 2m27s53ms, do: publish, on: b2, says: at 2m27s53ms on b2, dry_run: first}
  - {at: 2m27s151ms, do: publish, on: b2, says: at 2m27s151ms on b2}
  - {at: 2m29s414ms, do: return, on: b1, bolt: b1}
  - {at: 2m58s703ms, do: verify-journals, on: b2, since: 51s603ms}
  - {at: 2m58s703ms, do: show-run, on: b2, machine: web1.b1.example.com, digits: 10, number: 1}
  - {at: 2m58s703ms, do: read-envoys, on: b1, hostname: "*1*", status: no-data, sort: drift, offset: 2, limit: 5, pages: 12}
  - {at: 3m11s880ms, do: read-envoys, on: b2, sort: policy, fresh: true, limit: 3, pages: 12, via: [b2, b2], dry_run: first}
  - {at: 3m11s880ms, do: read-envoys, on: b2, sort: hostname, descending: true, source: fanout, limit: 3, pages: 12, via: [b1, b1], dry_run: first}
  - {at: 3m11s880ms, do: read-journal, on: b1, actor: operator, since: 19s114ms, limit: 40, pages: 12, via: [b2, b1], dry_run: first}
  - {at: 3m22s626ms, do: read-envoys, on: b1, status: converged, drift: diverged, vector: earlier, descending: true, offset: 7, limit: 3, pages: 12}
  - {at: 3m22s626ms, do: count-envoys, on: b1, misplaced: true, dry_run: first}
  - {at: 5m12s, do: repair, activate: true}
  - {at: 5m27s, do: repair, activate: true}
  - {at: 5m42s, do: repair, activate: true}

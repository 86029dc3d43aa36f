name: a new conflict follows the one that was ended
about: >-
  A publish on b1 ends a conflict, and its repetition has nothing to add. Before that is answered, a publish on b3 begins
  another conflict.
seed: 30
network: {between: 150ms, bandwidth: 2000kbit/s, queue: 1s, lines: [{site: shop, delay: 300ms, bandwidth: 20000kbit/s, queue: 300ms}]}
bolts: {count: 3, tier1: 5s, tier2: 1m, checkin: 10s, each: {b1: {segment: europe}, b2: {segment: asia}, b3: {segment: asia}}}
allow_refusals: true
settle: 2m50s
steps:
  - {at: 100ms, do: found, on: b1}
  - {at: 1s, do: admit, bolts: [b2, b3], by: b1}
  - {at: 25s, do: enroll, on: b3, envoys: 6, hostname: "till{n}.b3.example.com", site: shop, dry_run: first}
  - {at: 30s, do: enroll, on: b1, envoys: 1, hostname: "web{n}.b1.example.com", dry_run: first}
  - {at: 45s, do: publish, on: b2, says: files at 45s, files: [{name: large, size: 250KiB, edition: 2}, {name: small, size: 600B, count: 2}], dry_run: first}
  - {at: 4m16s619ms, do: publish, on: b2, says: files at 4m16s619ms, files: [{name: small, size: 600B, count: 2}], dry_run: first}
  - {at: 4m18s687ms, fault: partition, groups: [[b1], [b2, b3]], until: 4m24s256ms}
  - {at: 4m23s994ms, do: rollback, on: b2, version: "1", push: true, dry_run: first}
  - {at: 4m24s8ms, do: publish-crates, on: b1, says: at 4m24s8ms, lines: [{match: web2.*, crates: [assets]}], without: [command init, file /etc/site.conf, file /etc/db.pass], edition: 42}
  - {at: 5m1s49ms, do: publish, on: b1, says: files at 5m1s49ms, files: [{name: small, size: 600B, count: 2}], dry_run: first}
  - {at: 5m1s49ms, do: publish, on: b1, says: files at 5m1s49ms, files: [{name: small, size: 600B, count: 2}], dry_run: first}
  - {at: 5m1s101ms, do: publish, on: b3, says: files at 5m1s101ms, files: [{name: small, size: 600B, count: 2}], dry_run: first}
expect:
  - {at: 310s, expect: {on: b1, check: policy conflict, is: warning}}

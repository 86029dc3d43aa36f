name: a machine is renamed after an offer that came to nothing
about: The bolt that took the offer does not get it listed under its old hostname.
seed: 128001195
bolts: {count: 5, tier1: 3s, tier2: 30s, checkin: 10s, each: {b1: {standalone: false, peers: {standby: b2, sync: none, journal: 64MiB}}, b2: {standalone: false}}}
settle: 2m34s
allow_refusals: true
steps:
  - {at: 100ms, do: found, on: b1}
  - {at: 1s, do: admit, bolts: [b2], by: b1}
  - {at: 31s, do: enroll, on: b1, envoys: 3, hostname: "db{n}.b1.example.com", beside: b2, dry_run: first}
  - {at: 59s, do: make-token, on: b2, as: t1x60000, hostnames: t1x60000-*, uses: 3, ttl: 30d, dry_run: first}
  - {at: 1m, do: enroll-with, enrollment_token: t1x60000, hostname: "t1x60000-2-{n}.b2.example.com", envoys: 2, via: b2}
  - {at: 1m6ms, do: enroll-with, enrollment_token: t1x60000, hostname: "t1x60000-3-{n}.b2.example.com", envoys: 1, via: b2}
  - {at: 1m3s950ms, fault: power-cut, bolt: b2, until: 2m23s618ms}
  - {at: 1m5s308ms, fault: agent-deaf, envoys: "*", until: 2m26s425ms}
  - {at: 1m6s358ms, do: push-names, on: b1, names: [db1.b1.example.com, db3.b1.example.com, nobody.example.com], dry_run: first}
  - {at: 1m9s197ms, do: invite, on: b1, as: queued-69197, dry_run: first}
  - {at: 1m10s197ms, fault: disk-slow, bolt: b1, by: 200ms, until: 1m11s197ms}
  - {at: 1m10s197ms, do: pin, on: b1, hostname: queued-69197.example.com, to: b1}
  - {at: 1m10s266ms, do: revoke, on: b1, invite: queued-69197}
  - {at: 1m10s278ms, do: join, bolt: b3, with: queued-69197}
  - {at: 1m10s331ms, do: join, bolt: b4, with: queued-69197, dry_run: first}
  - {at: 1m11s58ms, do: invite, on: b1, as: queued-71058}
  - {at: 1m11s200ms, do: make-token, on: b1, as: t10x72200, hostnames: t10x72200-*, uses: 1, dry_run: first}
  - {at: 1m11s828ms, do: push-names, on: b1, names: [web3.b1.example.com, db1.b1.example.com, nobody.example.com]}
  - {at: 1m12s58ms, fault: disk-slow, bolt: b1, by: 200ms, until: 1m13s58ms}
  - {at: 1m12s58ms, do: pin, on: b1, hostname: queued-71058.example.com, to: b1}
  - {at: 1m12s115ms, do: join, bolt: b3, with: queued-71058, dry_run: first}
  - {at: 1m12s149ms, do: revoke, on: b1, invite: queued-71058, dry_run: first}
  - {at: 1m12s185ms, do: join, bolt: b4, with: queued-71058}
  - {at: 1m12s189ms, fault: duplicate, share: 45%, until: 1m16s566ms}
  - {at: 1m12s200ms, do: backup, bolt: b1, as: t10x72200}
  - {at: 1m12s300ms, do: rename-with, enrollment_token: t10x72200, envoys: t1x60000-2-1.b2.example.com, hostname: t10x72200-renamed.b1.example.com}
  - {at: 1m14s539ms, do: drain, on: b1, bolt: b1, rate: 50, to: b2}
  - {at: 1m14s746ms, do: drain-order, on: b1, bolt: b1, order: pause, dry_run: first}
  - {at: 1m15s64ms, do: follow-advice}
  - {at: 1m15s889ms, do: pin, on: b2, hostname: web1.b1.example.com, to: b1, dry_run: first}
  - {at: 1m15s889ms, do: pin, on: b2, hostname: web2.b1.example.com, to: b2, dry_run: first}
  - {at: 1m15s889ms, do: pin, on: b2, hostname: web3.b1.example.com, to: b2}
  - {at: 1m16s12ms, do: rebalance, on: b2, rate: 50}
  - {at: 1m18s411ms, do: rebalance-order, on: b1, order: status}
  - {at: 1m23s974ms, do: drain-status, on: b2, bolt: b1}
  - {at: 1m28s38ms, do: takeover, on: b1, bolt: b2, dry_run: first}
  - {at: 1m34s200ms, do: restore, bolt: b1, backup: t10x72200, keep_config: true, data_lost: true}
  - {at: 1m37s200ms, do: enroll-with, enrollment_token: t10x72200, hostname: t10x72200-late.b1.example.com}
  - {at: 1m37s453ms, do: make-token, on: b2, as: t16x98453, hostnames: t16x98453-*, uses: 1, ttl: 1d}
  - {at: 2m12s424ms, do: pin, on: b1, hostname: db2.b1.example.com}
  - {at: 2m24s381ms, do: return, on: b2, bolt: b2, dry_run: first}
  - {at: 2m54s188ms, do: make-token, on: b1, as: t25x175188, hostnames: "*", uses: 3, ttl: 30d, dry_run: first}
  - {at: 2m55s188ms, do: rename-with, enrollment_token: t25x175188, envoys: db3.b1.example.com, hostname: t25x175188-renamed.b2.example.com}
  - {at: 2m55s191ms, do: enroll, on: b1, hostname: db3.b1.example.com}
  - {at: 6m18s, do: return, on: b2, bolt: b2, dry_run: first}
  - {at: 6m23s, do: repair, activate: true}
  - {at: 6m38s, do: repair, activate: true}
  - {at: 6m53s, do: repair, activate: true}

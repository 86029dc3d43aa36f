name: a restored bolt asks before the receipt is back
about: The new bolt of a machine has lost its disk when the restored one asks for receipts, so it has to be asked again.
seed: 107002890
bolts: {count: 6, tier1: 5s, tier2: 30s, checkin: 20s, each: {b1: {nodes: 20, license_mode: local, standalone: false, peers: {standby: b2, sync: none, journal: 64MiB}}, b2: {nodes: 12, license_mode: aggregate, license_ends: 2m18s717ms, standalone: false}, b3: {nodes: 6, license_mode: local, license_ends: 4m14s145ms}, b4: {nodes: 3, license_mode: local}, b5: {nodes: 12, license_mode: local}, b6: {nodes: 6, license_mode: local}}}
settle: 3m30s
allow_refusals: true
steps:
  - {at: 100ms, do: found, on: b1}
  - {at: 1s, do: admit, bolts: [b3], by: b1}
  - {at: 1s, do: invite, on: b1, as: for-b2}
  - {at: 2s, do: join, bolt: b2, with: for-b2, retry: 1s}
  - {at: 20s, do: make-token, on: b1, as: spent-60000, hostnames: spent-60000-*, dry_run: first}
  - {at: 21s, do: enroll-with, enrollment_token: spent-60000, hostname: spent-60000-first.b1.example.com, via: b1}
  - {at: 30s, do: enroll, on: b1, envoys: 1, hostname: "web{n}.b1.example.com", dry_run: first}
  - {at: 31s, do: enroll, on: b2, envoys: 2, hostname: "web{n}.b2.example.com"}
  - {at: 45s, do: enroll, on: b3, envoys: 10, hostname: "full{n}.b3.example.com", dry_run: first}
  - {at: 59s, do: make-token, on: b3, as: t1x60000, hostnames: t1x60000-*, uses: 5, ttl: 1m}
  - {at: 59s2ms, do: make-token, on: b2, as: t5x60002, hostnames: web1.b2.example.com, uses: 1, ttl: 2m, dry_run: first}
  - {at: 1m, do: enroll-with, enrollment_token: t1x60000, hostname: "t1x60000-2-{n}.b3.example.com", envoys: 5, via: b2}
  - {at: 1m, do: take-out, on: b1, envoy: web1.b1.example.com}
  - {at: 1m2ms, do: take-out, on: b2, envoy: web1.b2.example.com, replace: false, by_key: true}
  - {at: 1m130ms, fault: crash, bolt: b1, until: 1m19s756ms}
  - {at: 1m6s462ms, do: invite, on: b2, as: at-66462-784, ttl: 1m, dry_run: first}
  - {at: 1m6s665ms, do: promote, on: b2, without_copy: false}
  - {at: 1m12s306ms, fault: keep-image, bolt: b1, as: b1-at-221861}
  - {at: 1m12s570ms, do: take-out, on: b2, envoy: web2.b2.example.com, dry_run: first}
  - {at: 1m24s4ms, do: return, on: b1, bolt: b1, dry_run: first}
  - {at: 1m48s675ms, do: join, bolt: b6, with: at-66462-784, via: b3, retry: 5s, dry_run: first}
  - {at: 1m51s422ms, fault: stream-cut, to: b2, until: 2m40s602ms}
  - {at: 2m22s294ms, do: invite, on: b2, as: at-142294-531, ttl: 1m, dry_run: first}
  - {at: 2m36s237ms, do: join, bolt: b5, with: at-142294-531, via: b2, retry: 5s, dry_run: first}
  - {at: 3m32s452ms, fault: lose-disk, bolt: b2, until: 3m46s738ms}
  - {at: 3m41s861ms, fault: old-image, bolt: b1, image: b1-at-221861}
  - {at: 3m55s300ms, fault: power-cut, bolt: b1, until: 4m27s}
  - {at: 4m28s, do: set-sync, bolt: b1, sync: none, dry_run: first}
  - {at: 4m29s, fault: restart, bolt: b1}
  - {at: 4m52s, do: join, bolt: b2, with: for-b2, retry: 5s}
  - {at: 4m52s, do: return, on: b1, bolt: b1, dry_run: first}
  - {at: 5m2s, do: repair, activate: false}
  - {at: 5m17s, do: repair, activate: false}
  - {at: 5m32s, do: repair, activate: false}

name: a join is tried again as the run ends
about: The minter has lost its disk, so the join is repeated to the end. The last attempt is under way, and does not hang.

seed: 122000763
bolts: {count: 7, tier1: 30s, tier2: 30s, checkin: 60s, each: {b6: {tier2: 7s}}, multicast: false}
settle: 9m30s
allow_refusals: true
steps:
  - {at: 100ms, do: found, on: b1}
  - {at: 1s, do: admit, bolts: [b2, b3, b4], by: b1}
  - {at: 33s, do: enroll, on: b4, envoys: 2, hostname: "web{n}.b4.example.com", dry_run: first}
  - {at: 59s, do: make-token, on: b1, as: t6x60000, hostnames: t6x60000-*, uses: 1}
  - {at: 1m, do: backup, bolt: b1, as: t6x60000}
  - {at: 1m100ms, do: rename-with, enrollment_token: t6x60000, envoys: web1.b4.example.com, hostname: t6x60000-renamed.b1.example.com}
  - {at: 1m32s174ms, do: make-token, on: b4, as: t7x93174, hostnames: t7x93174-*, uses: 1}
  - {at: 1m33s174ms, do: backup, bolt: b4, as: t7x93174}
  - {at: 2m45s885ms, do: invite, on: b1, as: at-165885-209, ttl: 1m, dry_run: first}
  - {at: 2m46s857ms, do: invite, on: b1, as: at-166857-121, ttl: 1m, dry_run: first}
  - {at: 2m55s946ms, do: join, bolt: b6, with: at-166857-121, via: b3, retry: 5s, dry_run: first}
  - {at: 2m55s947ms, do: join, bolt: b5, with: at-166857-121, via: b1, retry: 5s}
  - {at: 2m57s493ms, fault: restart, bolt: b1}
  - {at: 3m16s174ms, do: restore, bolt: b4, backup: t7x93174, keep_config: true, data_lost: true}
  - {at: 3m16s796ms, fault: stop, bolt: b3, until: 3m17s675ms}
  - {at: 3m17s214ms, fault: isolate, bolts: b4, until: 3m21s214ms}
  - {at: 3m17s314ms, do: enroll, on: b4, hostname: stranger197214.b4.example.com, dry_run: first}
  - {at: 3m22s214ms, do: remove, on: b1, bolt: b4, recovery: true, dry_run: first}
  - {at: 3m22s579ms, fault: clone, bolt: b1, as: clone-202579}
  - {at: 3m22s786ms, do: invite, on: b3, as: at-202786-940, ttl: 1m, dry_run: first}
  - {at: 3m26s719ms, fault: restart, bolt: b3}
  - {at: 3m26s720ms, do: revoke, on: b3, invite: at-202786-940}
  - {at: 3m26s735ms, do: invite, on: b3, as: at-206735-171, ttl: 1m}
  - {at: 3m26s758ms, do: invite, on: b3, as: at-206758-167, ttl: 1m}
  - {at: 3m26s786ms, fault: lose-disk, bolt: b3, until: 3m33s873ms}
  - {at: 3m29s59ms, do: join, bolt: b5, with: at-202786-940, via: b1, retry: 5s, dry_run: first}
  - {at: 3m36s121ms, do: join, bolt: b5, with: at-206758-167, via: b1, retry: 5s, dry_run: first}
  - {at: 3m46s832ms, do: join, bolt: b5, with: at-165885-209, via: b1, retry: 5s, dry_run: first}
  - {at: 4m13s, fault: power-cut, bolt: clone-202579}
  - {at: 4m13s1ms, fault: power-cut, bolt: clone-202579}
  - {at: 4m13s5ms, do: join, bolt: b5, with: at-206735-171, via: b1, retry: 5s, dry_run: first}
  - {at: 4m13s495ms, do: list-invites, on: b1, dry_run: first}
  - {at: 4m43s, do: remove, on: b1, bolt: b4, recovery: true, dry_run: first}
  - {at: 5m22s214ms, do: admit-envoy, on: b1, envoy: stranger197214.b4.example.com, dry_run: first}
  - {at: 6m42s214ms, do: admit-envoy, on: b1, envoy: stranger197214.b4.example.com}
  - {at: 6m47s214ms, do: repair, activate: true}
  - {at: 7m2s214ms, do: repair, activate: true}
  - {at: 7m17s214ms, do: repair, activate: true}

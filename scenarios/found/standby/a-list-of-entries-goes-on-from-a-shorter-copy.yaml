name: a list of entries goes on from a shorter copy
about: The second page of b1's entries is read from a copy that ends below the first page. It has to name the entries between them as missing.
catches: shorter-copy-hides-entries
seed: 1
bolts: {count: 7, tier1: 5s, tier2: 1m, checkin: 60s, each: {b4: {stale_after: 30s}, b1: {standalone: false, peers: {standby: b2, sync: none, journal: 2KiB}}, b2: {standalone: false}}}
settle: 6m10s
allow_refusals: true
steps:
  - {at: 100ms, do: found, on: b1}
  - {at: 1s, do: admit, bolts: [b2, b3, b4], by: b1}
  - {at: 30s, do: enroll, on: b1, envoys: 2, hostname: "web{n}.b1.example.com"}
  - {at: 31s, do: enroll, on: b2, envoys: 3, hostname: "web{n}.b2.example.com"}
  - {at: 33s, do: enroll, on: b4, envoys: 3, hostname: "web{n}.b4.example.com"}
  - {at: 50s, do: publish, on: b2, says: to be read}
  - {at: 1m, fault: crash, bolt: b2, until: 1m32s198ms}
  - {at: 1m1s680ms, fault: crash-at-write, bolt: b3, moment: before-sync, until: 2m25s442ms}
  - {at: 1m1s911ms, do: take-out, on: b1, envoy: web1.b2.example.com}
  - {at: 1m1s912ms, fault: pause, bolt: b1, until: 1m14s865ms}
  - {at: 1m1s926ms, do: reassign, on: b1, envoy: web3.b4.example.com, from: b1, to: b6}
  - {at: 1m6s45ms, fault: delay, by: 200ms..2s, until: 1m35s267ms}
  - {at: 1m7s906ms, do: pin, on: b4, hostname: before68206.example.org, to: b4}
  - {at: 1m8s206ms, do: mark, bolt: b4, as: b4-until-68206}
  - {at: 1m8s801ms, do: pin, on: b4, hostname: web1.b2.example.com, to: b3, dry_run: first}
  - {at: 1m9s31ms, do: admit, bolts: b1, by: b4}
  - {at: 1m18s578ms, do: invite, on: b1, as: at-78578-821, ttl: 1m, for: b7}
  - {at: 1m26s123ms, do: remove-signed, on: b2, bolt: b4, cut: b4-until-68206, via: b2}
  - {at: 1m30s135ms, do: count-envoys, on: b1, by_facts: [release], dry_run: first}
  - {at: 1m30s135ms, do: read-envoys, on: b2, sort: reachability, descending: true, source: local, limit: 5, pages: 12, via: [b1, b4]}
  - {at: 1m30s135ms, do: read-journal, on: b1, limit: 3, pages: 12, via: [b3, b2], dry_run: first}
  - {at: 2m31s987ms, do: join, bolt: b5, with: at-78578-821, via: b1, retry: 5s, dry_run: first}
  - {at: 2m32s98ms, do: revoke, on: b1, invite: at-78578-821, dry_run: first}
  - {at: 2m39s800ms, do: list-invites, on: b3, invite: at-78578-821, digits: 64}
  - {at: 4m47s, do: repair, activate: false}
  - {at: 5m2s, do: repair, activate: false}
  - {at: 5m17s, do: repair, activate: false}

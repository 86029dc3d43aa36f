name: an invite is on the short branch of a forked log
about: A restored bolt made it before it had its later rows back. An admission would follow the longer branch and not count, so the invite is void.
seed: 447
bolts: {count: 6, tier1: 5s, tier2: 300s, checkin: 10s, tiny: [roster-page, copy-page, reconciliation-page, envoy-page, fleet-commit, reports], each: {}}
settle: 2m50s
allow_refusals: true
steps:
  - {at: 100ms, do: found, on: b1}
  - {at: 1s, do: admit, bolts: [b2, b3], by: b1}
  - {at: 32s, do: enroll, on: b3, envoys: 3, hostname: "web{n}.b3.example.com"}
  - {at: 38s106ms, fault: keep-image, bolt: b1, as: backup-b1-61316}
  - {at: 1m, do: show-recovery, on: b1, dry_run: first}
  - {at: 1m, do: remove, on: b3, bolt: b1}
  - {at: 1m, do: leave, bolt: b3, successor: b2}
  - {at: 1m79ms, do: mark, bolt: b3, as: b3-until-60079}
  - {at: 1m543ms, do: remove, on: b3, bolt: b2}
  - {at: 1m700ms, do: claim, bolt: b3, patterns: ["*.b3.example.com", "*.b3.example.net"], dry_run: first}
  - {at: 1m732ms, do: takeover, on: b3, bolt: b1}
  - {at: 1m878ms, do: pin, on: b3, hostname: web1.b2.example.com, to: b2, dry_run: first}
  - {at: 1m1s316ms, fault: old-image, bolt: b1, image: backup-b1-61316}
  - {at: 1m4s26ms, do: show-recovery, on: b1}
  - {at: 1m5s298ms, do: invite, on: b1, as: at-65298-436, ttl: 1m}
  - {at: 1m5s560ms, do: follow-advice}
  - {at: 1m6s182ms, fault: keep-image, bolt: b1, as: backup-b1-115396}
  - {at: 1m10s157ms, do: takeover, on: b3, bolt: b1}
  - {at: 1m12s403ms, do: remove, on: b1, bolt: b3, cut: b3-until-60079, recovery: true}
  - {at: 1m12s403ms, do: remove, on: b1, bolt: b3, cut: b3-until-60079, recovery: true}
  - {at: 1m17s211ms, do: join, bolt: b6, with: at-65298-436, via: b1, retry: 5s}
  - {at: 1m53s353ms, do: invite, on: b1, as: queued-113353}
  - {at: 1m53s365ms, do: mark, bolt: b2, as: b2-before-113365}
  - {at: 1m53s365ms, do: replace-recovery, on: b2, lost: false}
  - {at: 1m54s353ms, fault: disk-slow, bolt: b1, by: 200ms, until: 1m55s353ms}
  - {at: 1m54s353ms, do: pin, on: b1, hostname: queued-113353.example.com, to: b1}
  - {at: 1m54s413ms, do: join, bolt: b4, with: queued-113353}
  - {at: 1m54s443ms, do: join, bolt: b4, with: queued-113353}
  - {at: 1m54s488ms, do: revoke, on: b1, invite: queued-113353}
  - {at: 1m55s396ms, fault: old-image, bolt: b1, image: backup-b1-115396}
  - {at: 1m56s265ms, do: invite, on: b1, as: queued-116265}
  - {at: 1m57s265ms, fault: disk-slow, bolt: b1, by: 200ms, until: 1m58s265ms}
  - {at: 1m57s265ms, do: pin, on: b1, hostname: queued-116265.example.com, to: b1}
  - {at: 1m57s321ms, do: join, bolt: b5, with: queued-116265}
  - {at: 1m57s333ms, do: revoke, on: b1, invite: queued-116265}
  - {at: 1m57s342ms, do: join, bolt: b6, with: queued-116265, dry_run: first}
  - {at: 2m124ms, do: revoke, on: b1, invite: at-65298-436}
  - {at: 2m124ms, do: revoke, on: b1, invite: at-65298-436}
  - {at: 2m177ms, do: join, bolt: b6, with: at-65298-436, via: b1, retry: 5s}
  - {at: 2m595ms, do: show-recovery, on: b2}
  - {at: 2m2s10ms, do: join, bolt: b5, with: at-65298-436, via: b2, retry: 5s}
  - {at: 2m2s583ms, do: follow-advice}
  - {at: 2m2s716ms, do: invite, on: b1, as: at-122716-525, ttl: 1m, for: b5}
  - {at: 2m2s723ms, fault: crash-loop, bolt: b1, every: 4s, until: 2m20s}
  - {at: 2m5s642ms, do: list-invites, on: b1, invite: at-65298-436, digits: 12, dry_run: first}
  - {at: 2m19s443ms, fault: restart, bolt: b1}
  - {at: 2m19s875ms, do: join, bolt: b4, with: at-122716-525, via: b2, retry: 5s}
  - {at: 2m20s674ms, do: join, bolt: b5, with: at-122716-525, via: b1, retry: 5s}
  - {at: 2m23s546ms, do: list-invites, on: b1}
  - {at: 2m55s, do: repair, activate: true}
  - {at: 3m10s, do: repair, activate: true}
  - {at: 3m25s, do: repair, activate: true}

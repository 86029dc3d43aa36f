name: an adopter loses its disk and its machines are cut off
about: The adopter has only grants again. envoys expected lists the machines as the check unserved counts them.

seed: 122001394
bolts: {count: 5, tier1: 5s, tier2: 1m, checkin: 10s, each: {}}
settle: 2m50s
allow_refusals: true
steps:
  - {at: 100ms, do: found, on: b1}
  - {at: 1s, do: admit, bolts: [b3], by: b1}
  - {at: 1s, do: invite, on: b1, as: for-b2}
  - {at: 1s, do: invite, on: b1, as: for-b4}
  - {at: 2s, do: join, bolt: b2, with: for-b2, retry: 1s}
  - {at: 2s, do: join, bolt: b4, with: for-b4, retry: 1s}
  - {at: 33s, do: enroll, on: b4, envoys: 2, hostname: "web{n}.b4.example.com", dry_run: first}
  - {at: 1m3s829ms, do: admit, bolts: b5, by: b4}
  - {at: 1m37s593ms, fault: wipe, bolt: b4}
  - {at: 1m37s945ms, do: mark, bolt: b4, as: b4-until-97945}
  - {at: 1m46s701ms, do: remove, on: b5, bolt: b4, cut: b4-until-97945}
  - {at: 1m57s419ms, do: publish, on: b2, says: bad at 1m57s419ms, harm: {does: cuts-off, after: 0s, envoys: "*"}, dry_run: first}
  - {at: 3m7s701ms, fault: wipe, bolt: b2}
  - {at: 3m35s, do: admit, bolts: b2, by: b3, dry_run: first}
  - {at: 3m45s, do: join, bolt: b4, with: for-b4, via: b3, retry: 5s}
  - {at: 3m45s, do: join, bolt: b2, with: for-b2, via: b3, retry: 5s, dry_run: first}
  - {at: 4m10s, do: repair, activate: true}
  - {at: 4m25s, do: repair, activate: true}
  - {at: 4m40s, do: repair, activate: true}

name: all bolts forget a leave
about: The two bolts that know of a leave are restored at the same time.
seed: 580
bolts: {count: 5, tier1: 5s, tier2: 1m, checkin: 10s, each: {b3: {tier1: 12s}}, tiny: [roster-page, reconciliation-page, envoy-page, whole-fleet, exchanges, reports]}
settle: 3m46s
steps:
  - {at: 100ms, do: found, on: b1}
  - {at: 1s, do: admit, bolts: [b2, b3], by: b1}
  - {at: 23s853ms, fault: keep-image, bolt: b3, as: b3-at-279563}
  - {at: 31s, do: enrol, on: b2, envoys: 2, hostname: "web{n}.b2.example.com", dry_run: first}
  - {at: 34s885ms, fault: keep-image, bolt: b3, as: backup-b3-110037}
  - {at: 38s568ms, fault: keep-image, bolt: b2, as: b2-at-109650}
  - {at: 1m1s58ms, do: admit, bolts: b5, by: b3}
  - {at: 1m3s91ms, do: drain, on: b3, bolt: b5}
  - {at: 1m3s355ms, do: drain, on: b3, bolt: b5}
  - {at: 1m14s542ms, fault: keep-image, bolt: b2, as: b2-at-259293}
  - {at: 1m28s857ms, fault: keep-image, bolt: b2, as: b2-at-126066}
  - {at: 1m30s139ms, fault: keep-image, bolt: b2, as: b2-at-279561}
  - {at: 1m32s422ms, do: admit, bolts: b4, by: b3, dry_run: first}
  - {at: 1m32s740ms, do: drain, on: b3, bolt: b4, dry_run: first}
  - {at: 1m35s335ms, do: leave, bolt: b5}
  - {at: 1m49s650ms, fault: old-image, bolt: b2, image: b2-at-109650}
  - {at: 1m49s659ms, do: found, on: b2}
  - {at: 1m49s659ms, do: remove, on: b2, bolt: b1}
  - {at: 1m50s37ms, fault: old-image, bolt: b3, image: backup-b3-110037}
  - {at: 1m59s511ms, do: leave, bolt: b1}
  - {at: 2m6s66ms, fault: old-image, bolt: b2, image: b2-at-126066}
  - {at: 2m6s463ms, do: leave, bolt: b4}
  - {at: 2m11s290ms, fault: keep-image, bolt: b2, as: b2-at-256709}
  - {at: 2m15s, fault: keep-image, bolt: b2, as: b2-at-235758}
  - {at: 2m19s154ms, fault: keep-image, bolt: b2, as: b2-at-256593}
  - {at: 2m49s523ms, fault: one-way, from: b3, to: b2, until: 3m19s588ms}
  - {at: 3m13s596ms, fault: lose-disk, bolt: b2, until: 3m24s397ms}
  - {at: 3m26s915ms, fault: keep-image, bolt: b2, as: b2-at-219576}
  - {at: 3m37s87ms, fault: keep-image, bolt: b2, as: b2-at-218460}
  - {at: 3m37s228ms, do: repair}
  - {at: 3m38s460ms, fault: old-image, bolt: b2, image: b2-at-218460}
  - {at: 3m39s576ms, fault: old-image, bolt: b2, image: b2-at-219576}
  - {at: 3m55s758ms, fault: old-image, bolt: b2, image: b2-at-235758}
  - {at: 4m8s578ms, fault: crash-loop, bolt: b3, every: 4s, until: 4m10s456ms}
  - {at: 4m16s593ms, fault: old-image, bolt: b2, image: b2-at-256593}
  - {at: 4m16s709ms, fault: old-image, bolt: b2, image: b2-at-256709}
  - {at: 4m19s293ms, fault: old-image, bolt: b2, image: b2-at-259293}
  - {at: 4m39s561ms, fault: old-image, bolt: b2, image: b2-at-279561}
  - {at: 4m39s563ms, fault: old-image, bolt: b3, image: b3-at-279563}
  - {at: 5m12s, do: leave, bolt: b1}
  - {at: 5m12s, do: leave, bolt: b5}
  - {at: 5m12s, do: leave, bolt: b4}
  - {at: 5m23s, do: repair, activate: false}
  - {at: 5m38s, do: repair, activate: false}
  - {at: 5m53s, do: repair, activate: false}

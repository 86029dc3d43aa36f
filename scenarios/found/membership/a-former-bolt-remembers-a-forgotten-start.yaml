name: a former bolt remembers a forgotten start
about: A bolt that has left knows a start of another bolt which that one has forgotten, and lists its new invite as void.
seed: 1896
bolts: {count: 5, tier1: 5s, tier2: 1m, checkin: 10s, each: {b2: {segment: far}}}
settle: 2m50s
allow_refusals: true
steps:
  - {at: 100ms, do: found, on: b1}
  - {at: 1s, do: admit, bolts: [b2, b4], by: b1}
  - {at: 1s, do: invite, on: b1, as: for-b3}
  - {at: 2s, do: join, bolt: b3, with: for-b3, retry: 1s}
  - {at: 1m58s543ms, do: leave, bolt: b2, successor: b5}
  - {at: 2m183ms, do: admit, bolts: b5, by: b4}
  - {at: 2m33s678ms, fault: wipe, bolt: b3}
  - {at: 2m47s76ms, fault: power-cut, bolt: b1}
  - {at: 4m41s382ms, fault: disk-lose-tail, bolt: b4, last: 3m12s130ms, until: 4m41s447ms}
  - {at: 4m59s317ms, do: leave, bolt: b5}
  - {at: 5m15s695ms, fault: keep-image, bolt: b3, as: b3-at-331324}
  - {at: 5m27s26ms, fault: disk-lose-tail, bolt: b4, last: 4m25s928ms, until: 5m27s122ms}
  - {at: 5m40s476ms, fault: disk-lose-tail, bolt: b4, last: 57s981ms, until: 5m40s484ms}
  - {at: 6m1s, do: admit, bolts: b5, by: b4}
  - {at: 6m1s, do: join, bolt: b3, with: for-b3, via: b4, retry: 5s}
  - {at: 6m21s, do: remove, on: b4, bolt: b2, recovery: true, dry_run: first}
  - {at: 6m21s, do: remove, on: b4, bolt: b1, recovery: true}
  - {at: 6m21s, do: return, on: b4, bolt: b3}
  - {at: 6m21s, do: leave, bolt: b5}
  - {at: 6m51s, fault: stop, bolt: b2}
  - {at: 6m56s, do: repair, activate: false}
  - {at: 7m11s, do: repair, activate: false}
  - {at: 7m26s, do: repair, activate: false}

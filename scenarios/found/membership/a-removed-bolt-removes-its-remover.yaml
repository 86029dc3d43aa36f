name: a removed bolt removes its remover
about: The recovery key undoes its removal, but without multicast no other bolt takes that row from it, so they stay apart.
seed: 31764
bolts: {count: 4, tier1: 5s, tier2: 1m, checkin: 10s, multicast: false, each: {b1: {standalone: false, peers: {standby: b2, sync: none, journal: 64MiB}}, b2: {standalone: false}}}
settle: 2m50s
allow_refusals: true
steps:
  - {at: 100ms, do: found, on: b1}
  - {at: 1s, do: admit, bolts: [b2], by: b1}
  - {at: 2m30s43ms, do: admit, bolts: b4, by: b2}
  - {at: 2m30s67ms, do: mark, bolt: b1, as: b1-until-150067}
  - {at: 2m30s208ms, do: remove, on: b1, bolt: b4}
  - {at: 2m45s334ms, do: remove-signed, on: b2, bolt: b1, cut: b1-until-150067, via: b4}
  - {at: 3m26s, do: repair, activate: true}
  - {at: 3m41s, do: repair, activate: true}
  - {at: 3m56s, do: repair, activate: true}

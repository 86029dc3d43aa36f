name: a restored bolt catches up with peers that still sync
about: Its later row is written at both peers, whose disks are slow. They have not taken it yet, so the check restore is rightly ok.
seed: 2027028
bolts: {count: 3, tier1: 5s, tier2: 1m, checkin: 10s, each: {}}
settle: 2m50s
allow_refusals: true
steps:
  - {at: 100ms, do: found, on: b1}
  - {at: 1s, do: admit, bolts: [b2, b3], by: b1}
  - {at: 22m1s194ms, do: repair, activate: true}
  - {at: 22m4s194ms, do: publish-crates, on: b3, says: ports, lines: [{match: "*", port: 8016, crates: [web]}], edition: 16}
  - {at: 22m19s134ms, fault: keep-image, bolt: b2, as: before-1341134}
  - {at: 22m21s133ms, fault: disk-slow, by: 3s, until: 22m22s443ms, bolt: b1}
  - {at: 22m21s133ms, fault: disk-slow, by: 3s, until: 22m22s443ms, bolt: b3}
  - {at: 22m21s134ms, do: publish-crates, on: b2, says: ports, lines: [{match: "*", port: 8017, crates: [web]}], edition: 17}
  - {at: 22m22s343ms, fault: old-image, bolt: b2, image: before-1341134, notice: true}
  - {at: 22m58s276ms, do: rollout-status, on: b1}
expect:
  - {at: 22m23s, expect: {on: b2, check: restore, is: ok}}

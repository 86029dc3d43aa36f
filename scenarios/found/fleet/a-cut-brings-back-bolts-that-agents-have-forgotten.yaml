name: a cut brings back bolts that agents have forgotten
about: b1 removes all other bolts, adopts their machines, and is removed with a cut. The agents know no member, which the check fleet has to show.
seed: 99205741
bolts: {count: 3, tier1: 5s, tier2: 1m, checkin: 10s, each: {}}
settle: 2m50s
allow_refusals: true
steps:
  - {at: 100ms, do: found, on: b1}
  - {at: 1s, do: admit, bolts: [b2, b3], by: b1}
  - {at: 32s, do: enroll, on: b3, envoys: 2, hostname: "web{n}.b3.example.com"}
  - {at: 1m3s296ms, do: mark, bolt: b1, as: b1-until-63296}
  - {at: 1m3s761ms, do: remove, on: b1, bolt: b2}
  - {at: 1m7s848ms, do: remove, on: b1, bolt: b3}
  - {at: 1m22s396ms, do: remove-signed, on: b3, bolt: b1, cut: b1-until-63296}
  - {at: 4m28s, do: repair, activate: true}
  - {at: 4m43s, do: repair, activate: true}
  - {at: 4m58s, do: repair, activate: true}
  - {at: 6m, id: shown, do: doctor, on: b3, check: fleet}
expect:
  - {finally: {answer: shown, is: [warning]}}

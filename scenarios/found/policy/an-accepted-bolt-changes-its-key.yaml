name: an accepted bolt changes its key
about: A bolt that accepts a publisher by name keeps serving what it has published under its old key.
catches: successor-ends-acceptance
seed: 111001673
bolts: {count: 5, tier1: 5s, tier2: 1m, checkin: 10s, each: {b4: {accept: [b2, b3]}}}
settle: 2m50s
allow_refusals: true
steps:
  - {at: 100ms, do: found, on: b1}
  - {at: 1s, do: admit, bolts: [b2, b3, b4], by: b1}
  - {at: 33s, do: enroll, on: b4, envoys: 8, hostname: "web{n}.b4.example.com"}
  - {at: 45s, do: publish, on: b2, says: good}
  - {at: 1m, do: publish, on: b3, says: bad at 1m, harm: {does: restarts, after: 20s, envoys: web6.b4.example.com}}
  - {at: 1m10s700ms, do: leave, bolt: b3, successor: b5}
  - {at: 3m34s, do: admit, bolts: b5, by: b2}
  - {at: 3m54s, do: remove, on: b2, bolt: b3, recovery: true}
  - {at: 4m24s, fault: stop, bolt: b3}
  - {at: 4m29s, do: repair, activate: true}
  - {at: 4m44s, do: repair, activate: true}
  - {at: 4m59s, do: repair, activate: true}

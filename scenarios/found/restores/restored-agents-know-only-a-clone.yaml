name: restored agents know only the address of a clone that is off
about: They can reach no bolt, so the one that has their later placement rightly goes on counting them.
seed: 2
bolts: {count: 3, tier1: 5s, tier2: 1m, checkin: 10s, each: {}}
settle: 2m50s
steps:
  - {at: 100ms, do: found, on: b1}
  - {at: 1s, do: admit, bolts: [b2], by: b1}
  - {at: 2m12s107ms, do: enroll, on: b1, envoys: 3, hostname: "at132107-{n}.b2.example.com"}
  - {at: 3m22s123ms, fault: clone, bolt: b1, as: clone-202123}
  - {at: 3m39s58ms, fault: agent-keep-image, envoys: "*", as: agents-at-291630}
  - {at: 3m54s426ms, do: drain, on: b2, bolt: b2, rate: 1}
  - {at: 3m54s924ms, do: drain-order, on: b2, bolt: b2, order: pause}
  - {at: 4m14s12ms, do: drain-order, on: b2, bolt: b2, order: resume}
  - {at: 4m33s475ms, fault: move, bolts: b2}
  - {at: 4m51s630ms, fault: agent-old-image, envoys: "*", copy: agents-at-291630}
  - {at: 5m32s1ms, fault: power-cut, bolt: clone-202123}
  - {at: 6m7s, do: repair, activate: false}
  - {at: 6m22s, do: repair, activate: false}
  - {at: 6m37s, do: repair, activate: false}

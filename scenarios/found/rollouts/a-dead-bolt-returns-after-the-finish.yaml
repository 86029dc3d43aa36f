name: a dead bolt returns after the finish
about: Its machines were waiting for their wave, and have run the version at another bolt since. The result does not name them.
catches: adopted-machines-stay-pending
bolts: {count: 2, tier1: 5s, checkin: 10s}
settle: 3m
steps:
  - {at: 0s, do: found, on: b1}
  - {at: 1s, do: admit, bolts: b2, by: b1}
  - {at: 5s, do: publish, on: b1, says: old}
  - {at: 10s, do: enroll, on: [b1, b2], envoys: 2, hostname: "web{n}.{name}.example.com"}
  - {at: 40s, do: publish, on: b1, says: new, plan: {waves: [{match: "web1.b1.*", bake: 90s}, {rest: true}]}}
  - {at: 55s, fault: crash, bolt: b2, until: 5m}
  - {at: 75s, do: takeover, on: b1, bolt: b2}
  - {at: 6m, do: rollout-status, on: b1}

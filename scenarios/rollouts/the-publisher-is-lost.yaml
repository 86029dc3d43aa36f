name: a rollout outlives the bolt that published
about: The publisher dies in the first wave, and holds the rollout. Once it is declared dead, the others adopt its machines and finish.
bolts: {count: 3, tier1: 5s, checkin: 10s}
steps:
  - {at: 0s, do: found, on: b1}
  - {at: 1s, do: admit, bolts: [b2, b3], by: b1}
  - {at: 10s, do: enroll, on: [b1, b2, b3], envoys: 4, hostname: "web{n}.{name}.example.com"}
  - {at: 20s, do: publish, on: b1, says: old}
  - {at: 60s, do: publish, on: b1, says: new, plan: {waves: [{match: ["web1.*"]}, rest]}}
  - {at: 70s, fault: power-cut, bolt: b1}
  - {at: 3m, do: takeover, on: b2, bolt: b1}
settle: 10m
expect:
  - {at: 175s, expect: {on: b2, rollout: running, wave: 1}}
  - {at: 175s, expect: {version: new, at_most: 3}}
  - {finally: {on: b3, rollout: finished}}
  - {finally: {version: new}}

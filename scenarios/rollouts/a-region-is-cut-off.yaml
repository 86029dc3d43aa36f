name: a region that is cut off holds a rollout until it is skipped
about: The version may have killed that bolt, so the others wait for it. An operator has them go on, and the region follows when it is back.
bolts: {count: 3, tier1: 5s, checkin: 10s}
steps:
  - {at: 0s, do: found, on: b1}
  - {at: 1s, do: admit, bolts: [b2, b3], by: b1}
  - {at: 10s, do: enroll, on: [b1, b2, b3], envoys: 4, hostname: "web{n}.{name}.example.com"}
  - {at: 20s, do: publish, on: b1, says: old}
  - {at: 60s, do: publish, on: b1, says: new, plan: {waves: [{match: ["web1.*"]}, rest]}}
  - {at: 65s, fault: isolate, bolts: b3, until: 8m}
  - {at: 4m, do: rollout-skip, on: b2, bolt: b3}
expect:
  - {at: 235s, expect: {version: new, at_most: 3}}
  - {at: 7m, expect: {envoys: "*.b1.example.com", version: new}}
  - {at: 7m, expect: {envoys: "*.b3.example.com", version: new, at_most: 1}}
  - {finally: {on: b3, rollout: finished}}
  - {finally: {version: new}}

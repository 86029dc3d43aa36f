name: a newcomer stays in the last wave when the base changes
about: >-
  A version from the other side of a split becomes the base of a running rollout, so the bolt sorts its machines anew.
  The one that has enrolled meanwhile still goes with the last wave, although its name matches the first.
catches: another-base-forgets-newcomers
bolts: {count: 2, tier1: 5s, checkin: 10s}
settle: 10m
steps:
  - {at: 100ms, do: found, on: b1}
  - {at: 1s, do: admit, bolts: [b2], by: b1}
  - {at: 5s, do: publish, on: b1, says: old}
  - {at: 10s, do: enroll-hosts, on: b1, hostnames: [web1.b1.example.com, db1.b1.example.com]}
  - {at: 30s, fault: partition, groups: [[b1], [b2]], until: 2m}
  - {at: 70s, do: publish, on: b2, says: other}
  - {at: 75s, do: publish, on: b1, says: new, plan: {waves: [{match: ["web*"]}, rest], bake: 3m}}
  - {at: 80s, do: publish, on: b1, says: newer, plan: {waves: [{match: ["web*"]}, rest], bake: 3m}}
  - {at: 90s, do: enroll, on: b1, envoys: 1, hostname: "web-new{n}.b1.example.com"}

name: a merge in waves does not give its base to the other side
about: The base of the merge is the version that won. Machines of the other side wait for their wave on their own version.
rules: [PO-150, WV-102]
bolts: {count: 3, tier1: 5s, checkin: 10s}
settle: 10m
steps:
  - {at: 0s, do: found, on: b1}
  - {at: 1s, do: admit, bolts: [b2, b3], by: b1}
  - {at: 20s, do: publish, on: b1, says: good}
  - {at: 25s, do: enroll, on: [b1, b2, b3], envoys: 3, hostname: "web{n}.{name}.example.com"}
  - {at: 80s, fault: partition, groups: [[b1, b2], [b3]], until: 160s}
  - {at: 110s, do: publish, on: b1, says: fix}
  - {at: 111s, do: publish, on: b3, says: other-2}
  - {at: 112s, do: publish, on: b3, says: other-3}
  - {at: 113s, do: publish, on: b3, says: other-4}
  - {at: 220s, do: publish, on: b1, says: both, plan: {waves: [{match: ["web1.b3.*"]}, rest], bake: 90s}}
expect:
  - {at: 219s, expect: {envoy: web2.b1.example.com, applied: fix}}
  - {at: 280s, expect: {envoy: web1.b3.example.com, applied: both}}
  - {at: 280s, expect: {envoy: web2.b1.example.com, applied: fix}}
  - {at: 280s, expect: {envoy: web2.b2.example.com, applied: fix}}
  - {at: 700s, expect: {envoy: web2.b1.example.com, applied: both}}
  - {finally: {on: b1, rollout: finished}}

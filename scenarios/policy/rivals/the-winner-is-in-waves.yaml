name: the version that wins is in waves
about: Neither side loses its fix. The machines that keep theirs hold the rollout until somebody merges.
rules: [PO-150, WV-101]
bolts: {count: 3, tier1: 5s, checkin: 10s}
settle: 2m
steps:
  - {at: 0s, do: found, on: b1}
  - {at: 1s, do: admit, bolts: [b2, b3], by: b1}
  - {at: 20s, do: publish, on: b1, says: good}
  - {at: 25s, do: enroll, on: [b1, b2, b3], envoys: 3, hostname: "web{n}.{name}.example.com"}
  - {at: 80s, fault: partition, groups: [[b1, b2], [b3]], until: 160s}
  - {at: 108s, do: publish, on: b3, says: fix-of-b3}
  - {at: 109s, do: publish, on: b3, says: second-fix-of-b3}
  - {at: 110s, do: publish, on: b1, says: fix-of-b1}
  - {at: 111s, do: publish, on: b1, says: second-fix-of-b1}
  - {at: 112s, do: publish, on: b1, says: third-fix-of-b1}
  - {at: 130s, do: publish, on: b3, says: staged, despite: BOLT_CUT_OFF, plan: {waves: [{match: ["web1.b3.*"]}, rest], bake: 120s}}
  - {at: 700s, do: publish, on: b1, says: both, now: true}
expect:
  - {at: 159s, expect: {envoy: web2.b3.example.com, applied: second-fix-of-b3}}
  - {at: 230s, expect: {on: b1, rollout: running}}
  - {at: 230s, expect: {envoy: web2.b3.example.com, applied: second-fix-of-b3}}
  - {at: 230s, expect: {envoy: web2.b1.example.com, applied: third-fix-of-b1}}
  - {at: 699s, expect: {on: b3, rollout: running}}
  - {at: 699s, expect: {envoy: web2.b1.example.com, applied: third-fix-of-b1}}
  - {finally: {envoy: web2.b1.example.com, applied: both}}

name: enrolled again at a bolt with a stale record
about: >-
  Two bolts have adopted a machine whose disk was restored. It enrolls again at the one with the lower placement, which
  must send it to the other.
seed: 8
catches: removed-bolt-takes-its-machines
bolts: {count: 6, tier1: 5s, tier2: 300s, checkin: 10s, each: {}}
settle: 5m30s
allow_refusals: true
steps:
  - {at: 100ms, do: found, on: b1}
  - {at: 1s, do: admit, bolts: [b2, b3], by: b1}
  - {at: 30s, do: enroll, on: b1, envoys: 1, hostname: "web{n}.b1.example.com", dry_run: first}
  - {at: 31s, do: enroll, on: b2, envoys: 3, hostname: "web{n}.b2.example.com"}
  - {at: 32s, do: enroll, on: b3, envoys: 1, hostname: "web{n}.b3.example.com", dry_run: first}
  - {at: 1m8s189ms, fault: partition, groups: [[b2, b3, b4, b5], [b1, b6]], until: 3m9s}
  - {at: 1m58s144ms, do: mark, bolt: b2, as: theft-118144}
  - {at: 1m58s244ms, do: take-out, on: b2, envoy: web1.b3.example.com}
  - {at: 1m59s150ms, do: remove, on: b1, bolt: b2, recovery: true, dry_run: first}
  - {at: 1m59s650ms, fault: power-cut, bolt: b2}
  - {at: 2m150ms, do: undo-removals, on: b1, bolt: b2, cut: theft-118144}
  - {at: 2m19s896ms, fault: disk-slow, bolt: b3, by: 2s, until: 3m9s}
  - {at: 2m33s493ms, fault: agent-keep-image, envoys: "*", as: agents-at-166728}
  - {at: 2m35s457ms, fault: heal}
  - {at: 2m46s728ms, fault: agent-old-image, envoys: "*", copy: agents-at-166728}
  - {at: 2m47s753ms, do: make-token, on: b1, as: t10x168753, hostnames: web3.b2.example.com, uses: 2, ttl: 1m, dry_run: first}
  - {at: 2m59s142ms, fault: swizzle, bolts: [b1, b3], until: 3m100ms}
  - {at: 3m38s106ms, do: enroll-again, enrollment_token: t10x168753, envoys: web3.b2.example.com, via: b3}
  - {at: 3m39s, do: remove, on: b1, bolt: b2, recovery: true}
  - {at: 3m44s, do: repair, activate: false}
  - {at: 3m59s, do: repair, activate: false}
  - {at: 4m14s, do: repair, activate: false}

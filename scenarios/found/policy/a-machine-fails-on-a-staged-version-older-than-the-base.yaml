name: a machine fails on a staged version older than the base
about: It was failing before the rollout, so its wave does not wait for it.
seed: 113000492
catches: inherited-catalog-not-judged
bolts: {count: 3, tier1: 5s, tier2: 1m, checkin: 8s, each: {}}
settle: 2m42s
allow_refusals: true
steps:
  - {at: 100ms, do: found, on: b1}
  - {at: 1s, do: admit, bolts: [b2, b3], by: b1}
  - {at: 30s, do: enroll, on: b1, envoys: 2, hostname: "web{n}.b1.example.com"}
  - {at: 32s, do: enroll, on: b3, envoys: 2, hostname: "web{n}.b3.example.com"}
  - {at: 45s, do: set-authors, on: b3, keys: [anna, anna-2, bob, carol, erin], need: 1}
  - {at: 55s30ms, do: publish-crates, on: b1, says: ports, lines: [{match: web2.b2.example.com, port: 8002, crates: [web]}, {match: web1.b1.example.com, port: 8002, crates: [web]}, {match: web2.b3.example.com, port: 8002, crates: [web]}, {match: "*", port: 8001, crates: [web]}], edition: 2, plan: {waves: [{canaries: 1}, rest]}}
  - {at: 2m7s294ms, do: publish-crates, on: b3, says: at 2m7s294ms, lines: [{match: "*", crates: [db], port: 82}], without: [group ops, file /etc/db.tuning, package nginx], edition: 2, confirm: 300ms, now: true}
  - {at: 2m10s272ms, do: publish-crates, on: b2, says: ports, lines: [{match: web2.b2.example.com, port: 8007, crates: [web]}, {match: web1.b1.example.com, port: 8007, crates: [web]}, {match: web2.b3.example.com, port: 8007, crates: [web]}, {match: "*", port: 8007, crates: [web]}], edition: 7, staged: true, harm: {does: cuts-off, resource: file /etc/site.conf, contains: listen 8007;, after: 48s, envoys: web1.*}, confirm: 300ms}
  - {at: 2m10s875ms, fault: agent-crash, envoys: "*", until: 3m21s}
  - {at: 2m42s507ms, do: pin-authors, envoys: "*"}
  - {at: 4m1s, do: tend-rollout, on: b1, halted: resume}
  - {at: 4m41s, do: tend-rollout, on: b1, halted: resume}
  - {at: 5m21s, do: tend-rollout, on: b1, halted: resume}
  - {at: 5m26s, do: repair, activate: true}
  - {at: 5m41s, do: repair, activate: true}
  - {at: 5m56s, do: repair, activate: true}

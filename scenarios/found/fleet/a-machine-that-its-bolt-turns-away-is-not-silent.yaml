name: a machine that its bolt turns away is not silent
about: A bolt that has just started tells agents to wait until it has caught up. That time must not make them offline, or halt a rollout.
seed: 115001177
catches: empty-bolt-not-awaited
bolts: {count: 5, tier1: 5s, tier2: 1m, checkin: 5s, each: {}}
settle: 2m30s
allow_refusals: true
steps:
  - {at: 100ms, do: found, on: b1}
  - {at: 1s, do: admit, bolts: [b2, b3, b4, b5], by: b1}
  - {at: 32s, do: enroll, on: b3, envoys: 2, hostname: "web{n}.b3.example.com"}
  - {at: 57s214ms, do: publish-crates, on: b1, says: ports, lines: [{match: web1.b1.example.com, port: 8002, crates: [web]}, {match: web2.b2.example.com, port: 8002, crates: [web]}, {match: web1.b2.example.com, port: 8002, crates: [web]}, {match: "*", port: 8002, crates: [web]}], edition: 2, plan: {waves: [{share: 45%, bake: 10s}, rest]}, harm: {does: restarts, resource: file /etc/site.conf, contains: listen 8002;, after: 0s, envoys: "*"}}
  - {at: 1m689ms, fault: disk-read-only, bolt: b3, until: 2m17s617ms}
  - {at: 1m1s47ms, fault: partition, groups: [[b1, b2, b4, b5], [b3]], until: 2m30s759ms}
  - {at: 1m25s748ms, do: vigo-hold, envoys: web1.b3.example.com, for: 2m}
  - {at: 2m19s461ms, fault: partition, groups: [[b1, b3, b4], [b2, b5]], until: 3m13s883ms}
  - {at: 2m31s465ms, fault: delay, by: 200ms..2s, until: 2m32s901ms}
  - {at: 4m1s, do: repair, activate: true}
  - {at: 4m16s, do: repair, activate: true}
  - {at: 4m31s, do: repair, activate: true}

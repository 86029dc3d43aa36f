name: a bolt with a full disk forgets a hold
about: The machine is off by the time the bolt has restarted, which the manual admits.

seed: 1
catches: absent-canary-passed-over
bolts: {count: 2, tier1: 5s, tier2: 10s, checkin: 5s, tiny: [fleet-page, policy-page, copy-page, envoy-page, exchanges], each: {}}
settle: 2m30s
allow_refusals: true
steps:
  - {at: 100ms, do: found, on: b1}
  - {at: 1s, do: admit, bolts: [b2], by: b1}
  - {at: 30s, do: enroll, on: b1, envoys: 2, hostname: "web{n}.b1.example.com"}
  - {at: 36s, do: publish-crates, on: b1, says: ports, lines: [{match: web2.b1.example.com, port: 8001, crates: [web]}, {match: web1.b1.example.com, port: 8001, crates: [web]}, {match: "*", port: 8001, crates: [web]}], edition: 1}
  - {at: 48s, do: freeze, on: b1, pattern: web1.*}
  - {at: 58s831ms, do: publish-crates, on: b1, says: ports, lines: [{match: web2.b1.example.com, port: 8001, crates: [web]}, {match: web1.b1.example.com, port: 8002, crates: [web]}, {match: "*", port: 8002, crates: [web]}], edition: 2, plan: {waves: [{canaries: 2}, {share: 25%}, {match: [none.*]}, rest]}, confirm: 300ms}
  - {at: 1m, fault: crash-at-effect, bolt: b2, number: 12, until: 1m2s75ms}
  - {at: 1m, do: reassign, on: b1, envoy: web2.b1.example.com, from: b1, to: b2}
  - {at: 1m3s626ms, do: publish-crates, on: b1, says: ports, lines: [{match: web2.b1.example.com, port: 8003, crates: [web]}, {match: web1.b1.example.com, port: 8002, crates: [web]}, {match: "*", port: 8002, crates: [web]}], edition: 3, plan: {waves: [{canaries: 1}, {match: [web2.b2.example.com]}, {share: 10%}, rest], bake: 90s}}
  - {at: 1m21s656ms, do: unfreeze, on: b1}
  - {at: 1m43s386ms, do: reassign, on: b2, envoy: web2.b1.example.com, from: b2, to: b1}
  - {at: 1m50s615ms, fault: disk-full, bolt: b1, until: 1m55s122ms}
  - {at: 1m50s626ms, do: hold, on: b2, envoy: web1.b1.example.com, for: 2m}
  - {at: 1m57s3ms, do: vigo-hold, envoys: web2.b1.example.com, for: 2m}
  - {at: 2m3ms, fault: agent-crash, envoys: web2.b1.example.com, until: 2m21s424ms}
  - {at: 4m32s, do: repair, activate: false}
  - {at: 4m47s, do: repair, activate: false}
  - {at: 5m2s, do: repair, activate: false}

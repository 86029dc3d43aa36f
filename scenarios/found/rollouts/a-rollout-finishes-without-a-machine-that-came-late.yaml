name: a rollout finishes without a machine that came late
about: A machine enrolls at a bolt that has closed the last wave. It gets the version, and nobody waits for its bake.
seed: 99202412
bolts: {count: 2, tier1: 5s, tier2: 1m, checkin: 5s, each: {}}
settle: 2m30s
allow_refusals: true
steps:
  - {at: 100ms, do: found, on: b1}
  - {at: 1s, do: admit, bolts: [b2], by: b1}
  - {at: 30s, do: enroll, on: b1, envoys: 1, hostname: "web{n}.b1.example.com"}
  - {at: 1m6s527ms, do: reassign, on: b1, envoy: web1.b1.example.com, from: b1, to: b2, dry_run: first}
  - {at: 1m12s968ms, do: publish-crates, on: b1, says: ports, lines: [{match: web1.b1.example.com, port: 8002, crates: [web]}, {match: web1.b2.example.com, port: 8002, crates: [web]}, {match: "*", port: 8003, crates: [web]}], edition: 3, plan: {waves: [{share: 10%, bake: 15s}, rest]}}
  - {at: 1m30s377ms, do: enroll, on: b1, envoys: 1, hostname: "at90377-{n}.b1.example.com", dry_run: first}
  - {at: 2m57s, do: repair, activate: false}
  - {at: 3m12s, do: repair, activate: false}
  - {at: 3m27s, do: repair, activate: false}

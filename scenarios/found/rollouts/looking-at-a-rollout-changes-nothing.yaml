name: looking at a rollout changes nothing
about: A judge reads the status of a rollout between two inputs of a bolt, whose recording still replays.
catches: looking-updates-the-fleet
seed: 60088
bolts: {count: 3, tier1: 5s, tier2: 1m, checkin: 5s, each: {b1: {standalone: false, peers: {standby: b2, sync: one, journal: 2KiB}}, b2: {standalone: false}}}
settle: 2m30s
allow_refusals: true
steps:
  - {at: 100ms, do: found, on: b1}
  - {at: 1s, do: admit, bolts: [b2, b3], by: b1}
  - {at: 32s, do: enroll, on: b3, envoys: 1, hostname: "web{n}.b3.example.com"}
  - {at: 1m15s, do: publish-crates, on: b2, says: ports, lines: [{match: web1.b1.example.com, port: 8003, crates: [web, checks]}, {match: web1.b3.example.com, port: 8003, crates: [web, checks]}, {match: "*", port: 8003, crates: [web, checks]}], edition: 3, plan: {waves: [rest], bake: 1m, guard: 5s}, dry_run: first}
  - {at: 1m35s, fault: crash, bolt: b1, until: 2m27s201ms}
  - {at: 1m35s, fault: crash, bolt: b2, until: 2m27s201ms}
  - {at: 1m49s438ms, do: record, bolt: b3}
  - {at: 1m49s438ms, fault: restart, bolt: b3}
  - {at: 6m10s, do: repair, activate: false}
  - {at: 6m25s, do: repair, activate: false}
  - {at: 6m40s, do: repair, activate: false}

name: a trial of the guard ends the run under way
about: No bolt answers a restarted agent, so it takes the version back in the midst of a run of it.
seed: 60136
bolts: {count: 2, tier1: 5s, tier2: 1m, checkin: 10s, each: {}}
settle: 2m50s
allow_refusals: true
steps:
  - {at: 100ms, do: found, on: b1}
  - {at: 1s, do: admit, bolts: [b2], by: b1}
  - {at: 30s, do: enroll, on: b1, envoys: 2, hostname: "web{n}.b1.example.com", dry_run: first}
  - {at: 31s, do: enroll, on: b2, envoys: 1, hostname: "web{n}.b2.example.com"}
  - {at: 36s, do: publish-crates, on: b1, says: ports, lines: [{match: web1.b1.example.com, port: 8001, crates: [web, checks]}, {match: "*", port: 8001, crates: [web, checks]}], edition: 1, dry_run: first}
  - {at: 1m, fault: power-cut, bolt: b1, until: 1m28s343ms}
  - {at: 1m15s, do: publish-crates, on: b2, says: ports, lines: [{match: web1.b1.example.com, port: 8003, crates: [web, checks]}, {match: "*", port: 8003, crates: [web, checks]}], edition: 3, plan: {waves: [rest], bake: 10s, guard: 5s}, harm: {does: fails, resource: file /etc/site.conf, contains: listen 8003;, after: 5s, envoys: web1.*, shows_in: health site}, despite: BOLT_CUT_OFF}
  - {at: 1m18s773ms, fault: crash, bolt: b2, until: 1m49s94ms}
  - {at: 1m19s650ms, fault: agent-restart, envoys: "*"}
  - {at: 4m2s, do: repair, activate: false}
  - {at: 4m17s, do: repair, activate: false}
  - {at: 4m32s, do: repair, activate: false}

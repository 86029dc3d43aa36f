name: an agent dies in a run that waited for files
about: A run fetches its source files for ten seconds, and the agent dies before its end. Nobody misses that run.
seed: 34491
catches: first-death-in-run-not-heeded
bolts: {count: 4, tier1: 5s, tier2: 60s, checkin: 10s, multicast: false, each: {b1: {standalone: true}}}
settle: 2m50s
allow_refusals: true
steps:
  - {at: 30s, do: enroll, on: b1, envoys: 3, hostname: "web{n}.b1.example.com"}
  - {at: 1m45s61ms, do: invite, on: b1, as: queued-105061}
  - {at: 1m45s412ms, fault: crash-at-effect, bolt: b1, number: 25, until: 2m33s589ms}
  - {at: 1m46s61ms, fault: disk-slow, bolt: b1, by: 200ms, until: 1m47s61ms}
  - {at: 1m46s61ms, do: pin, on: b1, hostname: queued-105061.example.com, to: b1}
  - {at: 1m46s76ms, do: join, bolt: b3, with: queued-105061}
  - {at: 1m46s177ms, do: revoke, on: b1, invite: queued-105061}
  - {at: 1m46s203ms, do: join, bolt: b2, with: queued-105061}
  - {at: 1m47s75ms, do: publish-crates, on: b1, says: at 4m51s146ms, lines: [{match: "*.b1.example.com", crates: [base, accounts, assets]}, {match: web2.*, crates: [assets, db, tools, web, base]}, {match: "*", crates: [base, tools, accounts], port: 81}], without: [], edition: 4}
  - {at: 1m48s709ms, do: sign-in, on: b1, role: metrics, times: 1}
  - {at: 1m48s726ms, fault: isolate, bolts: b1, until: 2m56s612ms}
  - {at: 1m50s573ms, fault: resource-fails, envoys: "*", until: 2m43s561ms, resource: file /etc/scenario}
  - {at: 1m56s899ms, do: read-envoys, on: b1, misplaced: true, sort: reachability, descending: true, source: fanout, limit: 1, pages: 12, via: [b1, b3], gap: 2s}
  - {at: 2m526ms, do: edit, envoys: "*"}
  - {at: 2m526ms, do: push, on: b1, envoys: "*"}
  - {at: 2m573ms, do: ask-config, on: b1, what: authors}
  - {at: 2m576ms, do: ask-config, on: b1, what: status}
  - {at: 2m1s337ms, fault: lost-answer, envoys: "*", says: same, until: 2m10s868ms}
  - {at: 2m1s337ms, fault: agent-restart, envoys: "*"}
  - {at: 2m9s530ms, do: count-envoys, on: b1, drift: diverged}
  - {at: 4m49s830ms, do: invite, on: b1, as: queued-289830}
  - {at: 4m49s850ms, do: pull, on: b1, takes: 0s, version: 1}
  - {at: 4m49s853ms, do: publish-crates, on: b1, says: at 4m49s850ms, lines: [{match: db*, crates: [], port: 81}, {match: "*", crates: [accounts], port: 82}], without: [], edition: 2, stacks: checked}
  - {at: 4m50s830ms, fault: disk-slow, bolt: b1, by: 200ms, until: 4m51s830ms}
  - {at: 4m50s830ms, do: pin, on: b1, hostname: queued-289830.example.com, to: b1}
  - {at: 4m50s850ms, do: join, bolt: b4, with: queued-289830}
  - {at: 4m50s888ms, do: revoke, on: b1, invite: queued-289830}
  - {at: 4m50s945ms, do: join, bolt: b3, with: queued-289830}
  - {at: 4m53s626ms, do: follow-advice}
  - {at: 6m23s, do: repair, activate: false}
  - {at: 6m38s, do: repair, activate: false}
  - {at: 6m53s, do: repair, activate: false}

name: the clone of a renamed machine has its guard
about: The clone of a machine that was just renamed goes on refusing the version that the original had taken back.
seed: 99200013
bolts: {count: 2, tier1: 5s, tier2: 1m, checkin: 10s, each: {}}
settle: 2m50s
allow_refusals: true
steps:
  - {at: 100ms, do: found, on: b1}
  - {at: 1s, do: admit, bolts: [b2], by: b1}
  - {at: 31s, do: enroll, on: b2, envoys: 1, hostname: "web{n}.b2.example.com"}
  - {at: 1m15s, do: publish-crates, on: b2, says: ports, lines: [{match: web1.b2.example.com, port: 8003, crates: [web, checks]}, {match: "*", port: 8003, crates: [web, checks]}], edition: 3, plan: {waves: [rest], bake: 1m, guard: 5s}, harm: {does: fails, resource: file /etc/site.conf, contains: listen 8003;, after: 0s, envoys: "*.b2.*", shows_in: health site}}
  - {at: 1m48s796ms, fault: agent-rename, envoys: web1.b2.example.com, to: as108796-web1.b2.example.com}
  - {at: 1m48s830ms, fault: agent-clone, envoys: "*", until: 2m34s738ms}
  - {at: 2m46s, fault: agent-rename, envoys: as108796-web1.b2.example.com, to: web1.b2.example.com}
  - {at: 3m21s, do: repair, activate: false}
  - {at: 3m36s, do: repair, activate: false}
  - {at: 3m51s, do: repair, activate: false}

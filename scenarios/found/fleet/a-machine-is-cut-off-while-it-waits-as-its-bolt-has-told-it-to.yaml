name: a machine is cut off while it waits as its bolt has told it to
about: >-
  Its guard counts the silence from the first request that gets no answer.
seed: 134000219
catches: explain-shows-candidate
bolts: {count: 4, tier1: 5s, tier2: 1m, checkin: 5s, each: {}}
settle: 2m30s
allow_refusals: true
steps:
  - {at: 100ms, do: found, on: b1}
  - {at: 1s, do: admit, bolts: [b2, b3, b4], by: b1}
  - {at: 30s, do: enroll, on: b1, envoys: 8, hostname: "web{n}.b1.example.com"}
  - {at: 1m, do: publish-crates, on: b3, says: ports, lines: [{match: web5.b2.example.com, port: 8002, crates: [web, checks]}, {match: web1.b3.example.com, port: 8002, crates: [web, checks]}, {match: web4.b2.example.com, port: 8002, crates: [web, checks]}, {match: "*", port: 8002, crates: [web, checks]}], edition: 2}
  - {at: 1m15s, do: publish-crates, on: b1, says: ports, lines: [{match: web5.b2.example.com, port: 8003, crates: [web, checks]}, {match: web1.b3.example.com, port: 8003, crates: [web, checks]}, {match: web4.b2.example.com, port: 8003, crates: [web, checks]}, {match: "*", port: 8003, crates: [web, checks]}], edition: 3, plan: {waves: [{match: [web1.*]}, rest], bake: 1m, guard: 30s}, harm: {does: cuts-off, resource: file /etc/site.conf, contains: listen 8003;, after: 15s, envoys: "*"}}
  - {at: 1m15s394ms, fault: disk-fsync, bolt: b1, until: 1m34s551ms}
  - {at: 3m35s, do: rollout-resume, on: b1}
  - {at: 3m40s, do: push, on: b1, envoys: web1.*}
  - {at: 3m45s, do: repair, activate: false}
  - {at: 4m, do: repair, activate: false}
  - {at: 4m15s, do: repair, activate: false}

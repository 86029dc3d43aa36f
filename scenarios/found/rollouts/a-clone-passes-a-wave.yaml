name: the clone of a bolt passes a wave
about: The clone takes the machines of its original for off, and finishes the rollout. The manual names that limit.
seed: 60139
bolts: {count: 3, tier1: 5s, tier2: 1m, checkin: 5s, each: {}}
settle: 2m30s
allow_refusals: true
steps:
  - {at: 100ms, do: found, on: b1}
  - {at: 1s, do: admit, bolts: [b2, b3], by: b1}
  - {at: 30s, do: enroll, on: b1, envoys: 2, hostname: "web{n}.b1.example.com"}
  - {at: 1m4s700ms, fault: clone, bolt: b1, as: clone-64700}
  - {at: 1m15s, do: publish-crates, on: b1, says: ports, lines: [{match: web2.b2.example.com, port: 8003, crates: [web, checks]}, {match: web1.b3.example.com, port: 8003, crates: [web, checks]}, {match: web1.b1.example.com, port: 8003, crates: [web, checks]}, {match: "*", port: 8003, crates: [web, checks]}], edition: 3, plan: {waves: [{match: [web1.*]}, rest], bake: 1m, guard: 5s}, harm: {does: cuts-off, resource: file /etc/site.conf, contains: listen 8003;, after: 0s, envoys: web1.b1.example.com}}
  - {at: 2m18s1ms, fault: power-cut, bolt: clone-64700}
  - {at: 2m53s, do: repair, activate: false}
  - {at: 3m8s, do: repair, activate: false}
  - {at: 3m23s, do: repair, activate: false}

name: a paused bolt takes a resume after another has refused one
about: >-
  The row that the first resume leads to must not be blamed on the second, which was refused.
seed: 141001227
bolts: {count: 4, tier1: 30s, tier2: 10s, checkin: 8s, each: {b3: {stale_after: 60s, nodes: 10, license_mode: aggregate}, b1: {nodes: 10, license_mode: aggregate, standalone: false, peers: {standby: b2, sync: one, journal: 2KiB}}, b2: {nodes: 6, license_mode: local, standalone: false}, b4: {nodes: 4, license_mode: local}}, multicast: false}
settle: 6m2s
allow_refusals: true
steps:
  - {at: 100ms, do: found, on: b1}
  - {at: 1s, do: admit, bolts: [b2, b3, b4], by: b1}
  - {at: 33s, do: enroll, on: b4, envoys: 1, hostname: "web{n}.b4.example.com"}
  - {at: 55s225ms, do: publish-crates, on: b2, says: ports, lines: [{match: web1.b3.example.com, port: 8002, crates: [web]}, {match: web1.b1.example.com, port: 8001, crates: [web]}, {match: web2.b1.example.com, port: 8002, crates: [web]}, {match: "*", port: 8002, crates: [web, assets]}], edition: 2, plan: {waves: [{match: [none.*], bake: 32s}, rest]}, harm: {does: restarts, resource: file /etc/site.conf, contains: listen 8002;, after: 0s, envoys: "*.b1.*"}}
  - {at: 59s2ms, do: make-token, on: b2, as: t4x60002, hostnames: web2.b1.example.com, uses: 3, ttl: 30d}
  - {at: 1m2ms, do: take-out, on: b2, envoy: web2.b1.example.com, replace: true, by_key: false}
  - {at: 1m7s16ms, do: enroll-with, enrollment_token: t4x60002, hostname: web2.b1.example.com, via: b4, reinstalled: true}
  - {at: 1m29s353ms, fault: pause, bolt: b4, until: 2m13s732ms}
  - {at: 1m48s427ms, do: publish-crates, on: b3, says: ports, lines: [{match: web1.b3.example.com, port: 8001, crates: [web]}, {match: web1.b1.example.com, port: 8001, crates: [web]}, {match: web2.b1.example.com, port: 8001, crates: [web]}, {match: "*", port: 8001, crates: [web, assets]}], edition: 1, now: true}
  - {at: 1m53s569ms, do: rollout-halt, on: b2}
  - {at: 1m53s572ms, do: rollout-resume, on: b4}
  - {at: 1m53s575ms, do: rollout-status, on: b3}
  - {at: 1m58s762ms, do: tend-rollout, on: b3}
  - {at: 2m262ms, do: rollout-status, on: b3}
  - {at: 3m52s, do: repair, activate: true}
  - {at: 4m7s, do: repair, activate: true}
  - {at: 4m22s, do: repair, activate: true}

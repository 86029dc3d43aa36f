name: a canary has baked before a downgraded bolt puts it back
about: >-
  The canary has had the version for a whole bake, so its wave may pass although it has only just got the version
  again.
seed: 140020845
agents: {release: ab8d57b0}
bolts: {count: 5, tier1: 5s, tier2: 1m, checkin: 10s, each: {}}
settle: 2m50s
steps:
  - {at: 100ms, do: found, on: b1}
  - {at: 1s, do: admit, bolts: [b2, b3], by: b1}
  - {at: 31s, do: enrol, on: b2, envoys: 2, hostname: "web{n}.b2.example.com"}
  - {at: 36s, do: publish-crates, on: b3, says: ports, lines: [{match: web2.b2.example.com, port: 8001, crates: [web]}, {match: web3.b1.example.com, port: 8001, crates: [web]}, {match: web1.b1.example.com, port: 8001, crates: [web]}, {match: "*", port: 8001, crates: [web]}], edition: 1, leave_behind: true}
  - {at: 56s626ms, do: publish-crates, on: b3, says: ports, lines: [{match: web2.b2.example.com, port: 8002, crates: [web]}, {match: web3.b1.example.com, port: 8002, crates: [web]}, {match: web1.b1.example.com, port: 8002, crates: [web]}, {match: "*", port: 8002, crates: [web]}], edition: 2, plan: {waves: [{canaries: 1, bake: 15s}, {match: ["*.b2.example.com"]}, rest], tolerate: 1}, harm: {does: fails, resource: file /etc/site.conf, contains: listen 8002;, after: 5s, envoys: web1.*}, leave_behind: true}
  - {at: 59s, do: make-token, on: b2, as: t1x60000, hostnames: t1x60000-*, uses: 3, ttl: 2m}
  - {at: 59s1ms, do: make-token, on: b3, as: t4x60001, hostnames: t4x60001-*, uses: 3, ttl: 30d}
  - {at: 1m, do: enrol-with, enrollment_token: t1x60000, hostname: "t1x60000-2-{n}.b2.example.com", envoys: 3, via: b1}
  - {at: 1m, do: mark, bolt: b2, as: theft-60000}
  - {at: 1m1ms, do: enrol-with, enrollment_token: t4x60001, hostname: "t4x60001-5-{n}.b3.example.com", envoys: 4, via: b3}
  - {at: 1m1s, do: remove, on: b3, bolt: b2, recovery: true}
  - {at: 1m53s783ms, do: downgrade, bolts: b3}
  - {at: 4m, do: remove, on: b3, bolt: b2, recovery: true}
  - {at: 4m, do: remove, on: b3, bolt: b1, recovery: true}
  - {at: 4m52s29ms, do: upgrade, bolts: b1}
  - {at: 4m57s29ms, do: upgrade, bolts: b2}
  - {at: 5m2s29ms, do: upgrade, bolts: b3}
  - {at: 5m7s29ms, do: upgrade, bolts: b4}
  - {at: 5m12s29ms, do: upgrade, bolts: b5}
  - {at: 5m17s29ms, do: upgrade, envoys: "*"}
  - {at: 5m22s29ms, do: repair, activate: true}
  - {at: 5m37s29ms, do: repair, activate: true}
  - {at: 5m52s29ms, do: repair, activate: true}
expect:
  - {finally: {on: b3, rollout: finished}}

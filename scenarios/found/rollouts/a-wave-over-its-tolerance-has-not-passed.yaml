name: a wave over its tolerance has not passed
about: Two bolts each close a wave with one failed machine, and the plan tolerates only one. No status may show the next wave.
seed: 110000162
bolts: {count: 4, tier1: 5s, tier2: 1m, checkin: 10s, each: {b1: {standalone: false, peers: {standby: b2, sync: one, journal: 2KiB}}, b2: {standalone: false}}}
settle: 2m50s
allow_refusals: true
steps:
  - {at: 100ms, do: found, on: b1}
  - {at: 1s, do: admit, bolts: [b2, b3, b4], by: b1}
  - {at: 32s, do: enroll, on: b3, envoys: 2, hostname: "web{n}.b3.example.com"}
  - {at: 33s, do: enroll, on: b4, envoys: 1, hostname: "web{n}.b4.example.com"}
  - {at: 56s529ms, do: publish-crates, on: b3, says: ports, lines: [{match: db2.b1.example.com, port: 8002, crates: [web]}, {match: web1.b1.example.com, port: 8001, crates: [web]}, {match: web2.b3.example.com, port: 8002, crates: [web]}, {match: "*", port: 8002, crates: [web]}], edition: 2, plan: {waves: [{share: 25%}, rest], bake: 24s, tolerate: 50%}, harm: {does: fails, resource: file /etc/site.conf, contains: listen 8002;, after: 8s, envoys: "*"}, leave_behind: true}
  - {at: 1m1s715ms, fault: stop, bolt: b4, until: 1m2s715ms}
  - {at: 1m37s281ms, fault: stop, bolt: b4, until: 1m38s281ms}
  - {at: 2m35s, do: repair, activate: true}
  - {at: 2m50s, do: repair, activate: true}
  - {at: 3m5s, do: repair, activate: true}
expect:
  - {finally: {on: b3, rollout: halted, wave: 1}}

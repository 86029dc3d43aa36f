name: a resume has reverted machines try again
about: A database is away for a minute, so health checks fail and machines revert. The failure lasts, and halts the rollout.
bolts: {count: 2, tier1: 5s, checkin: 10s}
settle: 4m
steps:
  - {at: 0s, do: found, on: b1}
  - {at: 1s, do: admit, bolts: [b2], by: b1}
  - {at: 10s, do: enroll, on: [b1, b2], envoys: 2, hostname: "web{n}.{name}.example.com"}
  - {at: 20s, do: publish-crates, on: b1, says: ports, lines: [{match: "*", crates: [web, checks], port: 1}]}
  - {at: 1m, do: publish-crates, on: b1, says: ports, lines: [{match: "*", crates: [web, checks], port: 2}], plan: {waves: [{match: ["web1.*"]}, {rest: true, bake: 90s}]}}
  - {at: 150s, fault: resource-fails, envoys: "*", resource: health site, until: 210s}
  - {at: 4m, do: rollout-resume, on: b2}
expect:
  - {at: 235s, expect: {on: b2, rollout: halted}}
  - {at: 235s, expect: {envoy: web1.b1.example.com, lacks: symlink /opt/port-2}}
  - {finally: {on: b2, rollout: finished}}
  - {finally: {envoy: web1.b1.example.com, has: symlink /opt/port-2}}

name: a first revert is tried again
about: A health check fails in two runs, and the machine reverts. Once it is well on the base, its bolt pushes it.
bolts: {count: 2, tier1: 5s, checkin: 10s}
settle: 4m
steps:
  - {at: 0s, do: found, on: b1}
  - {at: 1s, do: admit, bolts: [b2], by: b1}
  - {at: 10s, do: enroll, on: [b1, b2], envoys: 2, hostname: "web{n}.{name}.example.com"}
  - {at: 20s, do: publish-crates, on: b1, says: ports, lines: [{match: "*", crates: [web, checks], port: 1}]}
  - {at: 1m, do: publish-crates, on: b1, says: ports, lines: [{match: "*", crates: [web, checks], port: 2}], plan: {waves: [{match: ["web1.*"]}, {rest: true, bake: 90s}]}}
  - {at: 155s, fault: resource-fails, envoys: web1.b1.example.com, resource: health site, until: 175s}
expect:
  - {never: {on: b2, rollout: halted}}
  - {at: 175s, expect: {envoy: web1.b1.example.com, lacks: symlink /opt/port-2}}
  - {finally: {on: b2, rollout: finished}}
  - {finally: {envoy: web1.b1.example.com, has: symlink /opt/port-2}}

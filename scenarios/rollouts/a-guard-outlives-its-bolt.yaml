name: an abort removes what a version added, also after a stay at a bolt that had not heard of it
about: The bolt that publishes is cut off, and then dies. Its machine fails over to the other one with the version.
bolts: {count: 2, tier1: 5s, checkin: 10s}
steps:
  - {at: 0s, do: found, on: b1}
  - {at: 1s, do: admit, bolts: [b2], by: b1}
  - {at: 10s, do: enroll, on: b1, hostname: web.b1.example.com}
  - {at: 20s, do: publish-crates, on: b1, says: ports, lines: [{match: "*", crates: [web], port: 1}]}
  - {at: 59s, fault: partition, groups: [[b1], [b2]], until: 91s}
  - {at: 60s, do: publish-crates, on: b1, says: ports, lines: [{match: "*", crates: [web], port: 2}], plan: {waves: [{canaries: 1}, rest], bake: 10m}}
  - {at: 90s, fault: power-cut, bolt: b1, until: 180s}
  - {at: 100s, do: takeover, on: b2, bolt: b1}
  - {at: 220s, do: rollout-abort, on: b2}
expect:
  - {at: 175s, expect: {on: b2, counts: {envoys: 1, offline: 0}}}
  - {at: 215s, expect: {envoy: web.b1.example.com, has: symlink /opt/port-2}}
  - {finally: {envoy: web.b1.example.com, lacks: symlink /opt/port-2}}
settle: 2m

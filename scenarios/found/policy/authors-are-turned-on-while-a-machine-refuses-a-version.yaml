name: authors are turned on while a machine refuses a version
about: The refusal stands, although its guard was not signed.
bolts: {count: 2, tier1: 5s, checkin: 10s}
settle: 5m
steps:
  - {at: 0s, do: found, on: b1}
  - {at: 1s, do: admit, bolts: [b2], by: b1}
  - {at: 10s, do: enroll, on: b1, envoys: 3, hostname: "web{n}.b1.example.com"}
  - {at: 20s, do: publish-crates, on: b1, says: old, lines: [{match: '*', port: 8001, crates: [web, checks]}]}
  - {at: 60s, do: publish-crates, on: b1, says: firewall, lines: [{match: '*', port: 8002, crates: [web, checks]}], plan: {waves: [{match: [web1.b1.example.com]}, rest], guard: 40s, tolerate: 1}, harm: {does: cuts-off, envoys: web1.b1.example.com, resource: file /etc/site.conf, contains: listen 8002;}}
  - {at: 400s, do: set-authors, on: b1, keys: [anna, bob, carol], need: 1}
expect:
  - {at: 195s, expect: {harmed: false}}
  - {at: 395s, expect: {harmed: false}}
  - {at: 395s, expect: {on: b1, rollout: finished}}
  - {at: 690s, expect: {harmed: false}}

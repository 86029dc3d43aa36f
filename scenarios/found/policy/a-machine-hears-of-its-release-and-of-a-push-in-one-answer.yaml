name: a machine hears of its release and of a push in one answer
about: It tries the version again that it has taken back.
catches: push-with-a-release-is-ignored
bolts: {count: 2, tier1: 5s, checkin: 10s}
settle: 3m
steps:
  - {at: 0s, do: found, on: b1}
  - {at: 1s, do: admit, bolts: [b2], by: b1}
  - {at: 10s, do: enroll, on: b1, envoys: 3, hostname: "web{n}.b1.example.com"}
  - {at: 20s, do: publish-crates, on: b1, says: old, lines: [{match: "*", port: 8001, crates: [web, checks]}]}
  - {at: 60s, do: publish-crates, on: b1, says: firewall, lines: [{match: "*", port: 8002, crates: [web, checks]}], plan: {waves: [{match: [web1.b1.example.com]}, rest], guard: 40s}, harm: {does: cuts-off, envoys: web1.b1.example.com, resource: file /etc/site.conf, contains: listen 8002;}}
  - {at: 200s, do: hold, on: b1, envoy: web1.b1.example.com}
  - {at: 210s, fault: agent-crash, envoys: web1.b1.example.com, until: 230s}
  - {at: 215s, do: release, on: b1, envoy: web1.b1.example.com}
  - {at: 220s, do: push, on: b1, envoys: web1.b1.example.com}
expect:
  - {at: 225s, expect: {harmed: false}}
  - {at: 255s, expect: {envoy: web1.b1.example.com, harmed: cuts-off}}

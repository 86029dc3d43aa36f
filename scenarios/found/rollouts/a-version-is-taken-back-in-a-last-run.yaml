name: a version is taken back in a last run
about: >-
  The next version has no line for the machine, so it runs no more. Its bolt rightly goes on showing the run that has
  taken the version back, with that one change.
bolts: {count: 1, checkin: 10s, each: {b1: {standalone: true}}}
settle: 5m
steps:
  - {at: 5s, do: enroll, on: b1, envoys: 2, hostname: "web{n}.b1.example.com"}
  - {at: 30s, do: publish-crates, on: b1, says: ports, lines: [{match: "*", port: 8002, crates: [web, checks]}]}
  - {at: 1m15s, do: publish-crates, on: b1, says: ports, lines: [{match: "*", port: 8003, crates: [web, checks]}], plan: {waves: [rest], bake: 10s, guard: 5s}, harm: {does: cuts-off, resource: file /etc/site.conf, contains: listen 8003;, after: 15s, envoys: "*"}}
  - {at: 1m57s, do: publish-crates, on: b1, says: others, lines: [{match: web2.*, crates: [assets]}]}
expect:
  - {at: 4m, expect: {version: 3, at_least: 1}}
exercise: [list]

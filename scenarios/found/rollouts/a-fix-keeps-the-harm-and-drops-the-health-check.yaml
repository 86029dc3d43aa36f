name: a fix keeps the harm and drops the health check
about: >-
  The second version has the same broken port as the first, and no longer has the crate with the health check. No run
  shows the harm, so no guard can take that version back.
bolts: {count: 2, tier1: 5s, checkin: 10s}
settle: 3m
steps:
  - {at: 0s, do: found, on: b1}
  - {at: 1s, do: admit, bolts: [b2], by: b1}
  - {at: 30s, do: enroll, on: b1, envoys: 3, hostname: "web{n}.b1.example.com"}
  - {at: 60s, do: publish-crates, on: b2, says: ports, lines: [{match: "*", port: 8002, crates: [web, checks]}]}
  - {at: 75s, do: publish-crates, on: b2, says: ports, lines: [{match: "*", port: 8003, crates: [web, checks]}], plan: {waves: [{match: [web1.*]}, rest], bake: 1m}, harm: {does: fails, resource: file /etc/site.conf, contains: listen 8003;, shows_in: health site}}
  - {at: 85s, do: publish-crates, on: b2, says: ports, lines: [{match: "*", port: 8003, crates: [web]}], plan: {waves: [{match: [web1.*, web2.*]}, rest], bake: 2m}}
expect:
  - {at: 260s, expect: {envoy: web2.b1.example.com, harmed: fails}}

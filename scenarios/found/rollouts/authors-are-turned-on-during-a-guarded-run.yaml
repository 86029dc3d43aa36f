name: authors are turned on during a guarded run
about: That ends the machine's guard, which they have not signed. So it need not open a new connection.
seed: 92400109
bolts: {count: 5, tier1: 30s, tier2: 30s, checkin: 5s, each: {b2: {tier2: 7s}}, stale_after: 120s, forget_after: 1h}
settle: 1m
steps:
  - {at: 100ms, do: found, on: b1}
  - {at: 1s, do: admit, bolts: [b2, b3, b4, b5], by: b1}
  - {at: 12s, do: make-token, on: b2, as: batch, hostnames: "web-{id}.batch.b2.example.com", uses: 100}
  - {at: 14s, do: enroll-with, enrollment_token: batch, envoys: 2, hostname: "{id}"}
  - {at: 30s, do: enroll, on: b1, envoys: 3, hostname: "web{n}.b1.example.com"}
  - {at: 31s, do: enroll, on: b2, envoys: 2, hostname: "web{n}.b2.example.com"}
  - {at: 32s, do: enroll, on: b3, envoys: 3, hostname: "web{n}.b3.example.com"}
  - {at: 1m, do: publish-crates, on: b5, says: ports, lines: [{match: web2.b1.example.com, port: 8002, crates: [web, checks]}, {match: web1.b5.example.com, port: 8002, crates: [web, checks]}, {match: web3.b1.example.com, port: 8002, crates: [web, checks]}, {match: "*", port: 8002, crates: [web, checks]}], edition: 2}
  - {at: 1m15s, do: publish-crates, on: b3, says: ports, lines: [{match: web2.b1.example.com, port: 8003, crates: [web, checks]}, {match: web1.b5.example.com, port: 8003, crates: [web, checks]}, {match: web3.b1.example.com, port: 8003, crates: [web, checks]}, {match: "*", port: 8003, crates: [web, checks]}], edition: 3, plan: {waves: [{match: [web1.*]}, rest], bake: 10s, guard: 5s}, harm: {does: cuts-off, resource: file /etc/site.conf, contains: listen 8003;, after: 0s, envoys: web1.b1.example.com}}
  - {at: 1m15s461ms, do: set-authors, on: b2, keys: [anna, anna-2, bob, carol], need: 1}
expect:
  - {at: 1m30s, expect: {noted: authors-changed}}

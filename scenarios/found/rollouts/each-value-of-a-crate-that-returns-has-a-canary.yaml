name: each value of a crate that returns has a canary
about: Machines of several bolts get a crate back, with two values of a variable. Each value gets a canary.
seed: 99200497
bolts: {count: 4, tier1: 3s, tier2: 1m, checkin: 5s, each: {}}
settle: 2m14s
allow_refusals: true
steps:
  - {at: 100ms, do: found, on: b1}
  - {at: 1s, do: admit, bolts: [b2, b3, b4], by: b1}
  - {at: 30s, do: enroll, on: b1, envoys: 2, hostname: "web{n}.b1.example.com"}
  - {at: 32s, do: enroll, on: b3, envoys: 3, hostname: "web{n}.b3.example.com"}
  - {at: 36s, do: publish-crates, on: b4, says: ports, lines: [{match: web2.b2.example.com, port: 8001, crates: [web]}, {match: web2.b1.example.com, port: 8001, crates: [web]}, {match: web1.b1.example.com, port: 8001, crates: [web]}, {match: "*", port: 8001, crates: [web]}], edition: 1}
  - {at: 40s, do: publish, on: b1, says: before the authors}
  - {at: 58s996ms, do: publish-crates, on: b4, says: ports, lines: [{match: web2.b2.example.com, port: 8002, crates: [web]}, {match: web2.b1.example.com, port: 8002, crates: [web]}, {match: web1.b1.example.com, port: 8001, crates: [web]}, {match: "*", port: 8002, crates: [web]}], edition: 2, plan: {waves: [{canaries: 1}, {share: 45%}, rest]}, harm: {does: fails, resource: file /etc/site.conf, contains: listen 8002;, after: 0s, envoys: web1.b3.example.com}, confirm: 300ms}
  - {at: 2m8s, do: repair, activate: true}
  - {at: 2m23s, do: repair, activate: true}
  - {at: 2m38s, do: repair, activate: true}

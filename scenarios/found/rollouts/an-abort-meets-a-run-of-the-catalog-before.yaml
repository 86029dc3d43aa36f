name: an abort meets a run of the catalog before
about: The machine has taken the version back by itself, so its run goes on.
seed: 114000317
bolts: {count: 4, tier1: 5s, tier2: 1m, checkin: 10s, each: {}}
settle: 2m50s
allow_refusals: true
steps:
  - {at: 100ms, do: found, on: b1}
  - {at: 1s, do: admit, bolts: [b2, b3, b4], by: b1}
  - {at: 33s, do: enroll, on: b4, envoys: 2, hostname: "web{n}.b4.example.com"}
  - {at: 1m, do: publish-crates, on: b2, says: ports, lines: [{match: web2.b3.example.com, port: 8002, crates: [web, checks]}, {match: web3.b1.example.com, port: 8002, crates: [web, checks]}, {match: web3.b2.example.com, port: 8002, crates: [web, checks]}, {match: "*", port: 8002, crates: [web, checks]}], edition: 2}
  - {at: 1m15s, do: publish-crates, on: b1, says: ports, lines: [{match: web2.b3.example.com, port: 8003, crates: [web, checks]}, {match: web3.b1.example.com, port: 8003, crates: [web, checks]}, {match: web3.b2.example.com, port: 8003, crates: [web, checks]}, {match: "*", port: 8003, crates: [web, checks]}], edition: 3, plan: {waves: [rest], bake: 1m, guard: 15s}, harm: {does: fails, resource: file /etc/site.conf, contains: listen 8003;, after: 0s, envoys: "*", shows_in: health site}}
  - {at: 1m32s2ms, fault: resource-fails, envoys: "*", until: 2m2s893ms, resource: directory /srv/scenario}
  - {at: 1m55s, do: rollout-abort, on: b2}
  - {at: 4m57s, do: repair, activate: false}
  - {at: 5m12s, do: repair, activate: false}
  - {at: 5m27s, do: repair, activate: false}

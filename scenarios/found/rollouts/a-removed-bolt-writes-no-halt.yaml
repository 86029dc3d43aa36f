name: a removed bolt writes no halt
about: A bolt is removed after it has given the candidate to the canary, which is then cut off. No wave passes.
seed: 99002453
bolts: {count: 4, tier1: 5s, tier2: 1m, checkin: 10s, multicast: false, each: {}}
settle: 2m50s
allow_refusals: true
steps:
  - {at: 100ms, do: found, on: b1}
  - {at: 1s, do: admit, bolts: [b2, b3, b4], by: b1}
  - {at: 32s, do: enroll, on: b3, envoys: 3, hostname: "web{n}.b3.example.com"}
  - {at: 1m15s, do: publish-crates, on: b4, says: ports, lines: [{match: web3.b2.example.com, port: 8003, crates: [web, checks]}, {match: web2.b1.example.com, port: 8003, crates: [web, checks]}, {match: web2.b2.example.com, port: 8003, crates: [web, checks]}, {match: "*", port: 8003, crates: [web, checks]}], edition: 3, plan: {waves: [{canaries: 1}, rest], bake: 10s, guard: 30s}, harm: {does: cuts-off, resource: file /etc/site.conf, contains: listen 8003;, after: 15s, envoys: "*"}}
  - {at: 1m21s410ms, do: mark, bolt: b3, as: b3-until-81410}
  - {at: 1m26s52ms, do: remove-signed, on: b4, bolt: b3, cut: b3-until-81410, via: b2}
  - {at: 4m29s, do: repair, activate: false}
  - {at: 4m44s, do: repair, activate: false}
  - {at: 4m59s, do: repair, activate: false}

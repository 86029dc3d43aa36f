name: an old bolt adopts a machine with a staged version
about: The machine keeps its version, and says that its bolt serves an older one.
bolts: {count: 5, tier1: 5s, tier2: 1m, checkin: 8s, each: {b5: {release: ab8d57b0}}}
settle: 2m42s
steps:
  - {at: 100ms, do: found, on: b1}
  - {at: 1s, do: admit, bolts: [b2, b3, b4, b5], by: b1}
  - {at: 30s, do: enrol, on: b1, envoys: 3, hostname: "web{n}.b1.example.com", dry_run: first}
  - {at: 42s, do: drain, on: b2, bolt: b2}
  - {at: 43s, do: drain, on: b3, bolt: b3}
  - {at: 44s, do: drain, on: b4, bolt: b4}
  - {at: 4m52s260ms, do: publish-crates, on: b3, says: ports, lines: [{match: web1.b3.example.com, port: 8003, crates: [web]}, {match: web1.b4.example.com, port: 8003, crates: [web]}, {match: web3.b1.example.com, port: 8003, crates: [web]}, {match: "*", port: 8003, crates: [web, assets]}], edition: 3, leave_behind: true}
  - {at: 5m32s260ms, fault: isolate, bolts: b1, until: 6m5s60ms}
  - {at: 5m40s260ms, do: publish-crates, on: b1, says: ports, lines: [{match: web1.b3.example.com, port: 8004, crates: [web]}, {match: web1.b4.example.com, port: 8004, crates: [web]}, {match: web3.b1.example.com, port: 8004, crates: [web]}, {match: "*", port: 8004, crates: [web, assets]}], edition: 4, plan: {waves: [{match: [web3.b1.example.com]}, {share: 50%}, rest]}, leave_behind: true}
  - {at: 6m4s260ms, fault: power-cut, bolt: b1, until: 7m48s260ms}
  - {at: 6m12s260ms, do: takeover, on: b3, bolt: b1}
  - {at: 6m39s345ms, do: publish-crates, on: b3, says: ports, lines: [{match: web1.b3.example.com, port: 8005, crates: [web]}, {match: web1.b4.example.com, port: 8005, crates: [web]}, {match: web3.b1.example.com, port: 8005, crates: [web]}, {match: "*", port: 8005, crates: [web, assets]}], edition: 5, plan: {waves: [{match: [web3.b1.example.com]}, {share: 50%}, rest]}, leave_behind: true}
  - {at: 8m52s260ms, do: rollout-status, on: b3}
  - {at: 8m57s260ms, do: repair, activate: true}
  - {at: 9m12s260ms, do: repair, activate: true}
  - {at: 9m27s260ms, do: repair, activate: true}
expect:
  - {finally: {envoy: web3.b1.example.com, served_by: b5}}
  - {finally: {envoy: web3.b1.example.com, status: degraded}}
  - {finally: {envoy: web3.b1.example.com, has: file /etc/site.conf, contains: listen 8004}}

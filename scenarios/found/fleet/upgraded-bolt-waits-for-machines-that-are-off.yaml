name: an upgraded bolt waits for machines that are off
about: A server is restarted by an upgrade, and by no fault. It counts the silence of its machines from its start.
seed: 4029
network: {latency: 10ms..60ms}
catches: next-publish-forgets-withdrawal
bolts: {count: 3, tier1: 8s, tier2: 60s, checkin: 20s, each: {b1: {drift: -10000, accept: [b3]}, b2: {clock: -40000ms}, b3: {clock: 3000ms}}}
settle: 3m54s
steps:
  - {at: 100ms, do: found, on: b1}
  - {at: 1s, do: admit, bolts: [b2, b3], by: b1}
  - {at: 30s, do: enroll, on: b1, envoys: 1, hostname: "web{n}.b1.example.com"}
  - {at: 31s, do: enroll, on: b2, envoys: 3, hostname: "web{n}.b2.example.com"}
  - {at: 32s, do: enroll, on: b3, envoys: 3, hostname: "web{n}.b3.example.com"}
  - {at: 45s, do: install-servers, bolts: [b1, b2, b3], version: 0.10.0}
  - {at: 50s, do: install-agents, envoys: "*", version: 0.2.0}
  - {at: 50s, do: publish, on: b3, says: to be read}
  - {at: 2m12s820ms, do: verify-journals, on: b1}
  - {at: 2m12s820ms, do: read-runs, on: b3, number: 4, limit: 20, pages: 12}
  - {at: 2m12s820ms, do: verify-journals, on: b2}
  - {at: 3m19s693ms, do: install-servers, bolts: b2, version: 0.9.1}
  - {at: 3m20s184ms, fault: agent-crash, envoys: "*", until: 5m31s}
  - {at: 3m44s221ms, do: order-as, on: b3, bolt: b2, role: viewer, order: return}
  - {at: 3m44s250ms, do: install-servers, bolts: b2, version: 0.9.1}
  - {at: 3m46s814ms, do: publish-crates, on: b3, says: at 3m46s814ms, lines: [{match: web2.*, crates: [tools, web, base], port: 81}, {match: db*, crates: []}, {match: "*", crates: [web, tools, db], port: 82}], without: [package curl, file /etc/obsolete, symlink /opt/now], edition: 5}
  - {at: 3m48s314ms, do: publish-crates, on: b3, says: at 3m46s814ms bad, lines: [{match: web2.*, crates: [tools, web, base], port: 81}, {match: db*, crates: []}, {match: "*", crates: [web, tools, db], port: 82}], without: [package curl, file /etc/obsolete, symlink /opt/now], edition: 1}
  - {at: 3m49s814ms, do: roll-back-by, on: b2, versions: 1}
  - {at: 3m51s314ms, do: publish-crates, on: b3, says: at 3m46s814ms mended, lines: [{match: web2.*, crates: [tools, web, base], port: 81}, {match: db*, crates: []}, {match: "*", crates: [web, tools, db], port: 82}], without: [package curl, file /etc/obsolete, symlink /opt/now], edition: 1, stacks: checked}
  - {at: 5m897ms, do: install-servers, bolts: b3, version: 0.9.1}
  - {at: 5m1s532ms, do: install-servers, bolts: b3, version: 1.0.0}
  - {at: 5m4s79ms, do: order-as, on: b2, bolt: b3, role: metrics, order: return}
  - {at: 5m4s112ms, do: install-servers, bolts: b3, version: 1.0.0}
  - {at: 5m21s508ms, do: read-envoys, on: b3, status: converged, sort: last-run, offset: 3, limit: 2, pages: 12, via: [b3, b3]}
  - {at: 6m6s, do: repair, activate: true}
  - {at: 6m21s, do: repair, activate: true}
  - {at: 6m36s, do: repair, activate: true}

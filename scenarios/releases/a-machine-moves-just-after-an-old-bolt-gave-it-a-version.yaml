name: a machine moves just after an old bolt gave it a version
about: The old bolt gives no mark, so the new bolt of the machine cannot tell that it is ahead, and gives it the version before.
bolts: {count: 4, tier1: 5s, tier2: 1m, checkin: 8s, each: {b3: {release: ab8d57b0}, b4: {release: ab8d57b0}, b1: {accept: [b4]}}}
settle: 2m42s
steps:
  - {at: 100ms, do: found, on: b1}
  - {at: 1s, do: admit, bolts: [b2, b3, b4], by: b1}
  - {at: 30s, do: enrol, on: b1, envoys: 2, hostname: "web{n}.b1.example.com"}
  - {at: 31s, do: enrol, on: b2, envoys: 2, hostname: "web{n}.b2.example.com"}
  - {at: 32s, do: enrol, on: b3, envoys: 2, hostname: "web{n}.b3.example.com"}
  - {at: 1m, do: publish-crates, on: b1, says: at 1m, lines: [{match: web1.b1.example.com, crates: [accounts, tools, web, base], port: 81}, {match: "*", crates: [base, web]}], without: ["line /etc/hosts: 127.0.0.1 web", file /etc/db.tuning, file /etc/db.pass], edition: 2}
  - {at: 1m1s500ms, do: publish-crates, on: b1, says: at 1m bad, lines: [{match: web1.b1.example.com, crates: [accounts, tools, web, base], port: 81}, {match: "*", crates: [base, web]}], without: ["line /etc/hosts: 127.0.0.1 web", file /etc/db.tuning, file /etc/db.pass], edition: 2}
  - {at: 1m2s, do: roll-back-by, on: b4, versions: 1}
  - {at: 1m3s182ms, fault: disk-slow, bolt: b2, by: 1s, until: 1m6s182ms}
  - {at: 1m3s182ms, do: publish-crates, on: b3, says: at 1m3s182ms, lines: [{match: "*", crates: [assets]}], without: [], edition: 37}
  - {at: 1m3s183ms, do: reassign, on: b3, envoy: web1.b3.example.com, from: b3, to: b2}
  - {at: 1m3s230ms, do: push, on: b3, bolt: b3}
  - {at: 3m16s, do: repair, activate: true}
  - {at: 3m31s, do: repair, activate: true}
  - {at: 3m46s, do: repair, activate: true}
expect:
  - {finally: {envoy: web1.b3.example.com, served_by: b2}}
  - {finally: {version: 4, envoy: web1.b3.example.com}}

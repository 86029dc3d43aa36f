name: a server founds a spanner after going back
about: Its canaries do not keep the staged version, which is not one of the new spanner.
seed: 99100094
bolts: {count: 1, tier1: 5s, tier2: 1m, checkin: 10s, each: {b1: {standalone: true}}}
settle: 2m50s
steps:
  - {at: 30s, do: enrol, on: b1, envoys: 6, hostname: "web{n}.b1.example.com"}
  - {at: 36s, do: publish-crates, on: b1, says: ports, lines: [{match: web1.b1.example.com, port: 8001, crates: [web]}, {match: web6.b1.example.com, port: 8001, crates: [web]}, {match: web4.b1.example.com, port: 8001, crates: [web]}, {match: "*", port: 8001, crates: [web, assets]}], edition: 1, leave_behind: true}
  - {at: 58s809ms, do: publish-crates, on: b1, says: ports, lines: [{match: web1.b1.example.com, port: 8001, crates: [web]}, {match: web6.b1.example.com, port: 8001, crates: [web]}, {match: web4.b1.example.com, port: 8002, crates: [web]}, {match: "*", port: 8001, crates: [web, assets]}], edition: 2, plan: {waves: [{canaries: 2}, rest]}, harm: {does: fails, resource: file /etc/site.conf, contains: listen 8002;, after: 0s, envoys: web1.*}, leave_behind: true}
  - {at: 1m, do: downgrade, bolts: b1}
  - {at: 1m13s272ms, do: grow, bolt: b1}
  - {at: 1m13s772ms, do: found, on: b1, dry_run: first}
  - {at: 1m57s, do: upgrade, bolts: b1}
  - {at: 2m32s, do: repair, activate: true}
  - {at: 2m47s, do: repair, activate: true}
  - {at: 3m2s, do: repair, activate: true}
expect:
  - {finally: {version: 1}}

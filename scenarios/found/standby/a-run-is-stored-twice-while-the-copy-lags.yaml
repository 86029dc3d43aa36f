name: a run is stored twice while the copy lags
about: Its first write is acknowledged when the copy has that one, although it still lacks the second.
seed: 60186
network: {between: 40ms..150ms}
bolts: {count: 4, tier1: 5s, tier2: 60s, checkin: 8s, multicast: false, each: {b1: {segment: far, nodes: 20, license_mode: local, standalone: false, peers: {standby: b2, sync: one, journal: 64MiB}}, b2: {nodes: 12, license_mode: local, standalone: false}, b3: {nodes: 2, license_mode: aggregate}, b4: {nodes: 20, license_mode: aggregate}}, tiny: [roster-page, fleet-page, copy-page, reconciliation-page, whole-fleet, fleet-commit]}
settle: 2m42s
allow_refusals: true
steps:
  - {at: 100ms, do: found, on: b1}
  - {at: 1s, do: admit, bolts: [b2, b3, b4], by: b1}
  - {at: 30s, do: enroll, on: b1, envoys: 1, hostname: "web{n}.b1.example.com", dry_run: first}
  - {at: 31s, do: enroll, on: b1, envoys: 2, hostname: "db{n}.b1.example.com", beside: b2, dry_run: first}
  - {at: 33s, do: enroll, on: b4, envoys: 3, hostname: "web{n}.b4.example.com", dry_run: first}
  - {at: 58s295ms, do: publish-crates, on: b1, says: ports, lines: [{match: web1.b3.example.com, port: 8002, crates: [web]}, {match: db2.b1.example.com, port: 8002, crates: [web]}, {match: "*", port: 8002, crates: [web]}], edition: 2, plan: {waves: [{canaries: 2}, {share: 25%}, rest]}, harm: {does: cuts-off, resource: file /etc/site.conf, contains: listen 8002;, after: 48s, envoys: web1.b1.example.com}}
  - {at: 59s1ms, do: make-token, on: b2, as: t4x60001, hostnames: db2.b1.example.com, uses: 3, ttl: 2m}
  - {at: 1m1ms, do: take-out, on: b1, envoy: db2.b1.example.com, replace: false, by_key: false}
  - {at: 1m2ms, do: enroll-again, enrollment_token: t4x60001, envoys: db2.b1.example.com, via: b2}
  - {at: 1m33ms, do: drain, on: b3, bolt: b4, rate: 1, dry_run: first}
  - {at: 1m34ms, fault: restart, bolt: b4}
  - {at: 1m1s750ms, do: drain-order, on: b3, bolt: b4, order: activate, dry_run: first}
  - {at: 1m2s152ms, do: drain-status, on: b2, bolt: b4, dry_run: first}
  - {at: 1m2s186ms, do: follow-advice}
  - {at: 2m23s, do: repair, activate: true}
  - {at: 2m38s, do: repair, activate: true}
  - {at: 2m53s, do: repair, activate: true}

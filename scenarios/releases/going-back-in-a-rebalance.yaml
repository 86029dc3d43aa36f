name: going back in a rebalance
about: The bolt falls back to the version that the target serves, and then hands a machine over.
seed: 108000368
bolts: {count: 4, tier1: 5s, tier2: 1m, checkin: 10s, each: {b2: {accept: [b4]}}}
settle: 2m50s
steps:
  - {at: 100ms, do: found, on: b1}
  - {at: 1s, do: admit, bolts: [b2, b3, b4], by: b1}
  - {at: 36s, do: publish-crates, on: b4, says: ports, lines: [{match: web1.b3.example.com, port: 8001, crates: [web]}, {match: web1.b4.example.com, port: 8001, crates: [web]}, {match: "*", port: 8001, crates: [web]}], edition: 1, leave_behind: true, dry_run: first}
  - {at: 56s450ms, do: publish-crates, on: b3, says: ports, lines: [{match: web1.b3.example.com, port: 8002, crates: [web]}, {match: web1.b4.example.com, port: 8002, crates: [web]}, {match: "*", port: 8002, crates: [web]}], edition: 2, plan: {waves: [{canaries: 1, bake: 24s}, {match: [web2.*]}, {match: [web2.*]}, rest]}, harm: {does: cuts-off, resource: file /etc/site.conf, contains: listen 8002;, after: 1m36s, envoys: "*"}, confirm: 300ms, leave_behind: true, dry_run: first}
  - {at: 1m38s151ms, do: enrol, on: b4, envoys: 4, hostname: "slow98151-{n}.b4.example.com", dry_run: first}
  - {at: 1m40s151ms, do: pin, on: b4, hostname: slow98151-4.b4.example.com, to: b2, dry_run: first}
  - {at: 1m41s151ms, do: rebalance, on: b4, rate: 1, dry_run: first}
  - {at: 1m42s457ms, do: downgrade, bolts: b4}
  - {at: 3m36s, do: repair, activate: true}
  - {at: 3m51s, do: repair, activate: true}
  - {at: 4m6s, do: repair, activate: true}
expect:
  - {finally: {envoy: slow98151-4.b4.example.com, served_by: b2}}

name: a machine stays between two bolts beside a bolt of ab8d57b0
about: >-
  The earlier bolt does not count the machine as offline. It is left behind by the only version, which has a plan, and so ends without a policy.
seed: 99100276
bolts: {count: 3, tier1: 5s, tier2: 1m, checkin: 8s, each: {b3: {release: ab8d57b0}, b1: {standalone: false, peers: {standby: b2, sync: none, journal: 64MiB}}, b2: {standalone: false}}}
settle: 2m42s
steps:
  - {at: 100ms, do: found, on: b1}
  - {at: 1s, do: admit, bolts: [b2, b3], by: b1}
  - {at: 30s, do: enrol, on: b1, envoys: 1, hostname: "web{n}.b1.example.com"}
  - {at: 55s162ms, do: publish-crates, on: b2, says: ports, lines: [{match: db2.b1.example.com, port: 8002, crates: [web]}, {match: db1.b1.example.com, port: 8001, crates: [web]}, {match: "*", port: 8002, crates: [web, assets]}], edition: 2, plan: {waves: [{canaries: 1}, rest]}, harm: {does: cuts-off, resource: file /etc/site.conf, contains: listen 8002;, after: 12s, envoys: web1.*}, leave_behind: true}
  - {at: 2m5s651ms, do: drain-order, on: b3, bolt: b1, order: cancel}
  - {at: 2m7s319ms, do: follow-advice}
  - {at: 5m6s, do: repair, activate: false}
  - {at: 5m21s, do: repair, activate: false}
  - {at: 5m36s, do: repair, activate: false}
expect:
  - {finally: {on: b1, rollout: halted}}
  - {finally: {on: b1, check: fleet, is: warning}}

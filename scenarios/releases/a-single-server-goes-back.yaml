name: a standalone server goes back after a rollout
about: It goes on serving the version that it has rolled out.
rules: [UP-9]
bolts: {count: 1, checkin: 10s, release: 0.7.0, each: {b1: {standalone: true}}}
steps:
  - {at: 2s, do: upgrade, bolts: b1}
  - {at: 10s, do: enroll, on: b1, envoys: 1, hostname: "web{n}.example.com"}
  - {at: 20s, do: publish, on: b1, says: old}
  - {at: 40s, do: publish, on: b1, says: new, plan: {waves: [rest]}}
  - {at: 150s, do: downgrade, bolts: b1}
  - {at: 220s, do: upgrade, bolts: b1}
expect:
  - {at: 215s, expect: {on: b1, gives: new}}
  - {at: 215s, expect: {envoy: web1.example.com, status: converged}}
  - {finally: {envoy: web1.example.com, applied: new}}

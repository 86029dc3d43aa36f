name: a late machine keeps a finished version through ill health
about: It was off during the rollout, and a health resource fails just after its boot. No halt would tell anyone of a revert.
rules: [WV-134]
bolts: {count: 1, tier1: 5s, checkin: 10s, each: {b1: {standalone: true}}}
settle: 3m
steps:
  - {at: 10s, do: enroll, on: b1, envoys: 3, hostname: "web{n}.b1.example.com"}
  - {at: 20s, do: publish-crates, on: b1, says: s, lines: [{match: "*", port: 8001, crates: [web, checks]}]}
  - {at: 50s, fault: agent-crash, envoys: "web3*", until: 6m}
  - {at: 100s, do: publish-crates, on: b1, says: t, lines: [{match: "*", port: 8002, crates: [web, checks]}], plan: {waves: [{match: ["web1.*"]}, rest], guard: 1m, bake: 10s}}
  - {at: 5m50s, fault: resource-fails, envoys: "web3*", resource: health site, until: 6m15s}
expect:
  - {at: 295s, expect: {on: b1, rollout: finished}}
  - {finally: {envoy: web3.b1.example.com, applied: t}}

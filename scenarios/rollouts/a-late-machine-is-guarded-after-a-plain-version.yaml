name: a late machine is guarded although a plain version has followed
about: It was off during the rollout, and gets the staged change, which cuts it off, with a version without waves.
rules: [WV-134]
bolts: {count: 1, tier1: 5s, checkin: 10s, each: {b1: {standalone: true}}}
settle: 15m
steps:
  - {at: 10s, do: enroll, on: b1, envoys: 3, hostname: "web{n}.b1.example.com"}
  - {at: 20s, do: publish-crates, on: b1, says: s, lines: [{match: "*", port: 8001, crates: [web]}]}
  - {at: 40s, fault: agent-crash, envoys: "web3*", until: 6m}
  - {at: 90s, do: publish-crates, on: b1, says: s, lines: [{match: "*", port: 8002, crates: [web]}], plan: {waves: [{match: ["web1.*"]}, rest], guard: 1m, bake: 10s}, harm: {does: cuts-off, resource: file /etc/site.conf, contains: listen 8002;, envoys: "web3*"}}
  - {at: 5m, do: publish-crates, on: b1, says: t, lines: [{match: "*", port: 8002, crates: [web]}]}
expect:
  - {at: 295s, expect: {on: b1, rollout: finished}}
  - {at: 8m, expect: {harmed: true, exactly: 1}}
  - {finally: {harmed: true, exactly: 0}}

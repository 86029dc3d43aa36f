name: a freeze after the publish holds the rollout, and one from before is left out
about: Left out, the machines of the later freeze would get the version all at once when it ends.
bolts: {count: 2, tier1: 5s, checkin: 10s}
steps:
  - {at: 0s, do: found, on: b1}
  - {at: 1s, do: admit, bolts: [b2], by: b1}
  - {at: 10s, do: enroll, on: [b1, b2], envoys: 3, hostname: "web{n}.{name}.example.com"}
  - {at: 20s, do: publish, on: b1, says: old}
  - {at: 50s, do: freeze, on: b2, pattern: "web1.*"}
  - {at: 60s, do: publish, on: b1, says: new, plan: {waves: [{canaries: 1}, {match: ["web1.*"]}, {match: ["web2.*"]}, rest]}}
  - {at: 65s, do: freeze, on: b2}
  - {at: 5m, do: unfreeze, on: b1, pattern: "*"}
expect:
  - {at: 295s, expect: {version: new, exactly: 1}}
  - {at: 295s, expect: {on: b1, rollout: running, wave: 3}}
  - {at: 295s, expect: {on: b1, check: rollout, is: warning}}
  - {at: 10m, expect: {on: b2, rollout: finished}}
  - {at: 10m, expect: {envoys: "web1.*", version: old}}
  - {at: 10m, expect: {version: new, exactly: 4}}

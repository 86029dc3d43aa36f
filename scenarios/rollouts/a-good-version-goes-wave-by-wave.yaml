name: a good version goes wave by wave
about: A canary, one region and the rest get it in turn. An operator halts it at one bolt, and resumes it at another.
bolts: {count: 3, tier1: 5s, checkin: 10s}
steps:
  - {at: 0s, do: found, on: b1}
  - {at: 1s, do: admit, bolts: [b2, b3], by: b1}
  - {at: 10s, do: enroll, on: [b1, b2, b3], envoys: 4, hostname: "web{n}.{name}.example.com"}
  - {at: 20s, do: publish, on: b1, says: old}
  - {at: 60s, do: publish, on: b1, says: new, plan: {waves: [{canaries: 1}, {match: ["*.b2.example.com"]}, rest], bake: 30s}}
  - {at: 70s, do: rollout-halt, on: b2, reason: wait for the evening}
  - {at: 3m, do: rollout-status, on: b1}
  - {at: 3m, do: rollout-resume, on: b3}
expect:
  - {at: 175s, expect: {on: b1, rollout: halted}}
  - {at: 175s, expect: {version: new, exactly: 1}}
  - {sometimes: {on: b3, rollout: running, wave: 2}}
  - {finally: {on: b1, rollout: finished}}
  - {finally: {version: new}}

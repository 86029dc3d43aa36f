name: a failure that shows after the bake halts the rollout where it is
about: A service begins to crash two minutes after the version came. The canary has passed by then, and the last wave is spared.
bolts: {count: 3, tier1: 5s, checkin: 10s}
steps:
  - {at: 0s, do: found, on: b1}
  - {at: 1s, do: admit, bolts: [b2, b3], by: b1}
  - {at: 10s, do: enroll, on: [b1, b2, b3], envoys: 4, hostname: "web{n}.{name}.example.com"}
  - {at: 20s, do: publish, on: b1, says: old}
  - {at: 60s, do: publish, on: b1, says: leak, plan: {waves: [{canaries: 1}, {match: ["*.b2.example.com"], bake: 5m}, rest]}, harm: {does: restarts, after: 2m}}
  - {at: 6m, do: publish, on: b2, says: fix, staged: true}
settle: 8m
expect:
  - {at: 350s, expect: {on: b3, rollout: halted, wave: 2}}
  - {always: {version: leak, at_most: 5}}
  - {finally: {on: b1, rollout: finished}}
  - {finally: {version: fix}}

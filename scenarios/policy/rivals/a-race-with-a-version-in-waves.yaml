name: a version in waves and a plain one are published at once
about: The one in waves has one more row, so it wins. The plain one must not become its base, and then keep the fleet out of the rollout.
rules: [WV-101, BO-105]
bolts: {count: 3, tier1: 5s, checkin: 10s}
network: {latency: 150ms..160ms}
settle: 6m
steps:
  - {at: 0s, do: found, on: b1}
  - {at: 1s, do: admit, bolts: [b2, b3], by: b1}
  - {at: 20s, do: publish, on: b1, says: good}
  - {at: 25s, do: enroll, on: [b1, b2, b3], envoys: 3, hostname: "web{n}.{name}.example.com"}
  - {at: 60s, id: staged, do: publish, on: b1, says: staged, plan: {waves: [{match: ["web1.b1.*"]}, rest], bake: 60s}}
  - {at: 61s200ms, id: plain, do: publish, on: b3, says: plain}
expect:
  - {at: 90s, expect: {on: b2, rivals: 1}}
  - {at: 90s, expect: {version: plain, at_most: 1}}
  - {at: 90s, expect: {answer: plain, is: [published], confirmed: false}}
  - {at: 200s, expect: {version: plain, at_most: 1}}
  - {at: 300s, expect: {version: staged, at_least: 8}}

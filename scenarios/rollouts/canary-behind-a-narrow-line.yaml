name: a canary waits for its distant bolt, and a wave for a narrow site
about: >-
  The file of a staged version takes minutes to reach the bolt of the canary, and then the machines of a branch office,
  far longer than their guards and the patience with a run. Nothing halts, no machine reverts, and the rollout finishes.
bolts:
  count: 2
  tier1: 5s
  checkin: 10s
  each:
    b1: {segment: europe}
    b2: {segment: asia}
network:
  between: 100ms
  bandwidth: 100kbit/s
  lines:
    - {site: branch, delay: 10ms, bandwidth: 64kbit/s, queue: 1s}
steps:
  - {at: 0s, do: found, on: b1}
  - {at: 1s, do: admit, bolts: b2, by: b1}
  - {at: 10s, do: enroll, on: b2, envoys: 2, hostname: "web{n}.b2.example.com"}
  - {at: 10s, do: enroll, on: b1, envoys: 2, hostname: "pc{n}.b1.example.com", site: branch}
  - {at: 20s, do: publish, on: b1, says: small}
  - at: 60s
    do: publish
    on: b1
    says: large
    files: {size: 3MiB}
    plan: {waves: [{match: web1.b2.example.com}, {rest: true}], bake: 30s}
expect:
  - {never: {on: b1, rollout: halted}}
  - {always: {on: b1, counts: {degraded: 0, failed: 0}}, from: 20s}
  - {at: 300s, expect: {lacks: file /srv/scenario/data}}
  - {finally: {on: b1, rollout: finished}}
  - {finally: {has: file /srv/scenario/data}}
settle: 22m

name: growing during a rollout
about: >-
  A standalone server founds a spanner while a version with a large file goes out in waves. A second bolt joins from
  across an ocean and takes its patterns out of the rest. Later it is drained and leaves, during another rollout. The
  renewed token enrolls a machine after each change.
rules: [VI-26]
bolts:
  count: 2
  tier1: 10s
  checkin: 20s
  each:
    b1: {standalone: true, take_rest: true, patterns: []}
    b2: {segment: asia}
network: {between: 140ms, bandwidth: 1Mbit/s}
steps:
  - {at: 1s, do: publish, on: b1, says: old}
  - {at: 2s, do: make-token, on: b1, as: alone, hostnames: "*.example.com", uses: 20, ttl: 30d}
  - {at: 3s, do: enroll-with, enrollment_token: alone, envoys: 4, hostname: "web{n}.b1.example.com"}
  - {at: 3s, do: enroll-with, enrollment_token: alone, envoys: 3, hostname: "db{n}.b2.example.com"}
  - {at: 1m, do: publish, on: b1, says: first, files: {size: 2MiB}, plan: {waves: [{canaries: 1}, rest], bake: 1m}}
  - {at: 90s, do: grow, bolt: b1}
  - {at: 91s, do: found, on: b1}
  - {at: 95s, do: admit, bolts: b2, by: b1}
  - {at: 110s, do: renew-token, on: b1, enrollment_token: alone, as: renewed}
  - {at: 2m, do: enroll-with, enrollment_token: renewed, hostname: db4.b2.example.com}
  - {at: 150s, do: rebalance, on: b1}
  - at: 10m
    do: publish
    on: b2
    says: second
    files: {size: 2MiB, edition: 2}
    plan: {waves: [{canaries: 1}, rest], bake: 1m}
  - {at: 11m, do: drain, on: b1, bolt: b2}
  - {at: 13m, do: leave, bolt: b2}
  - {at: 14m, do: enroll-with, enrollment_token: renewed, hostname: db5.b2.example.com}
expect:
  - {never: {on: b1, rollout: halted}}
  - {at: 9m, expect: {on: b2, serves: 4}}
  - {at: 9m, expect: {version: first, at_least: 8}}
  - {finally: {on: b1, rollout: finished}}
  - {finally: {on: b1, serves: 9}}
  - {finally: {version: second, at_least: 9}}
settle: 8m

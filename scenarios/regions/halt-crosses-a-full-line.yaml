name: a halt crosses a full line
about: >-
  A bad version fails on its canary in Europe, while its large file is still on the way to Asia. The file has a connection
  of its own, so the halt waits only for the line's queue, and is in Asia long before the file.
bolts:
  count: 2
  tier1: 30s
  checkin: 10s
  each:
    b1: {segment: europe}
    b2: {segment: asia}
network: {between: 100ms, bandwidth: 250kbit/s, queue: 300ms}
steps:
  - {at: 0s, do: found, on: b1}
  - {at: 1s, do: admit, bolts: b2, by: b1}
  - {at: 10s, do: enroll, on: [b1, b2], envoys: 3, hostname: "web{n}.{name}.example.com"}
  - {at: 20s, do: publish, on: b1, says: good}
  - at: 60s
    do: publish
    on: b1
    says: bad
    files: {size: 4MiB}
    harm: {does: fails}
    plan: {waves: [{match: web1.b1.example.com}, {rest: true}], bake: 1m}
expect:
  - {at: 64s, expect: {on: b1, rollout: halted}}
  # The halt is a row of the roster. b2 shows the rollout only once it has the file.
  - {at: 64600ms, expect: {that: all rosters equal}}
  - {at: 180s, expect: {on: b2, gives: good}}
  - {finally: {on: b2, rollout: halted}}
  - {never: {harmed: true, envoys: "*.b2.example.com", at_least: 1}}
settle: 4m

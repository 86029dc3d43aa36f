name: machines that get a version after the finish are guarded
about: The version cuts off only the machines of b3, which is away and skipped. They get it when b3 is back, and take it back by themselves.
rules: [WV-134]
bolts: {count: 3, tier1: 5s, checkin: 10s}
steps:
  - {at: 0s, do: found, on: b1}
  - {at: 1s, do: admit, bolts: all, by: b1}
  - {at: 10s, do: enroll, on: [b1, b2, b3], envoys: 3, hostname: "web{n}.{name}.example.com"}
  - {at: 20s, do: publish, on: b1, says: old}
  - {at: 60s, do: publish, on: b1, says: new, plan: {waves: [{match: ["web1.b1.*"]}, rest], guard: 1m}, harm: {does: cuts-off, envoys: "*.b3.example.com"}}
  - {at: 65s, fault: partition, groups: [[b1, b2], [b3]], until: 5m}
  - {at: 2m, do: rollout-skip, on: b1, bolt: b3}
expect:
  - {at: 295s, expect: {on: b1, rollout: finished}}
  - {at: 345s, expect: {harmed: true, exactly: 3}}
  - {finally: {harmed: true, exactly: 0}}
settle: 5m

name: harm is told
about: A version breaks two machines, which its plan tolerates. It finishes, and its result counts them as failed.
catches: result-hides-failures
bolts: {count: 1, tier1: 5s, checkin: 10s, each: {b1: {standalone: true}}}
steps:
  - {at: 1s, do: publish, on: b1, says: good}
  - {at: 2s, do: enroll, on: b1, envoys: 6, hostname: "web{n}.b1.example.com"}
  - at: 40s
    do: publish
    on: b1
    says: bad
    harm: {does: fails, envoys: "web[12].*"}
    plan: {waves: [{match: ["web[1-3].*"]}, rest], bake: 1m, tolerate: 2}
expect:
  - {finally: {on: b1, rollout: finished}}
settle: 6m

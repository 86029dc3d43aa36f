name: harm halts
about: A version breaks every machine at once. It halts even under a plan with a single wave.
catches: every-machine-failed-before
bolts: {count: 1, tier1: 5s, checkin: 10s, each: {b1: {standalone: true}}}
steps:
  - {at: 1s, do: publish, on: b1, says: good}
  - {at: 2s, do: enroll, on: b1, envoys: 10, hostname: "web{n}.b1.example.com"}
  - {at: 40s, do: publish, on: b1, says: bad, harm: {does: fails}, plan: {waves: [rest], bake: 5m}}
expect:
  - {finally: {on: b1, rollout: halted}}
settle: 8m

name: a bolt is restored after a version has cut off its first wave
about: It halts the rollout, so the second wave does not get the version.
rules: [BK-103]
bolts: {count: 2, tier1: 5s, checkin: 10s}
settle: 3m
steps:
  - {at: 0s, do: found, on: b1}
  - {at: 1s, do: admit, bolts: [b2], by: b1}
  - {at: 10s, do: enroll, on: [b1, b2], envoys: 3, hostname: "web{n}.{name}.example.com"}
  - {at: 20s, do: publish, on: b1, says: old}
  - {at: 50s, do: backup, bolt: b2, as: night}
  - {at: 60s, do: publish, on: b1, says: bad, plan: {waves: [{match: [web1.b2.example.com]}, rest], bake: 60s}, harm: {does: cuts-off}}
  - {at: 72s, do: restore, bolt: b2, backup: night}
expect:
  - {at: 71s, expect: {harmed: cuts-off, exactly: 1}}
  - {finally: {harmed: cuts-off, exactly: 1}}
  - {finally: {on: b1, rollout: halted}}

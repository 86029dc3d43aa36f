name: a restored bolt halts the rollout that it had forgotten
about: The version has cut a machine off since the backup. The bolt cannot know that, so it halts, and nobody else gets the version.
bolts: {count: 2, tier1: 5s, checkin: 10s}
settle: 3m
steps:
  - {at: 0s, do: found, on: b1}
  - {at: 1s, do: admit, bolts: [b2], by: b1}
  - {at: 10s, do: enroll, on: [b1, b2], envoys: 2, hostname: "web{n}.{name}.example.com"}
  - {at: 20s, do: publish, on: b1, says: old}
  - {at: 50s, fault: keep-image, bolt: b2, as: before}
  - {at: 60s, do: publish, on: b1, says: new, plan: {waves: [{match: [web1.b1.example.com]}, {match: [web1.b2.example.com]}, rest], bake: 30s, guard: 1h}, harm: {does: cuts-off, envoys: web1.b2.example.com}}
  - {at: 130s, fault: old-image, bolt: b2, image: before, notice: true}
expect:
  - {finally: {version: new, exactly: 2}}

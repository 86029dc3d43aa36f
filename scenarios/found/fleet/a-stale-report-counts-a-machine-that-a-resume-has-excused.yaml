name: a stale report counts a machine that a resume has excused
about: >-
  Two failed machines of one bolt halt the rollout, and that bolt is cut off before the resume. Its last report still
  counts them. They are excused, so one further failure is within the tolerance and halts nothing.
bolts: {count: 3, tier1: 5s, checkin: 10s}
settle: 1m
steps:
  - {at: 0s, do: found, on: b1}
  - {at: 1s, do: admit, bolts: [b2, b3], by: b1}
  - {at: 10s, do: enroll, on: b1, envoys: 1, hostname: web1.b1.example.com}
  - {at: 10s, do: enroll, on: b2, envoys: 2, hostname: "web{n}.b2.example.com"}
  - {at: 10s, do: enroll, on: b3, hostname: db1.b3.example.com}
  - {at: 20s, do: publish, on: b1, says: old}
  - {at: 60s, do: publish, on: b1, says: new, plan: {waves: [{match: [web*], bake: 3m}, rest], tolerate: 1, guard: 10m}, harm: {does: fails, envoys: web*.b2.*}}
  - {at: 175s, fault: partition, groups: [[b2], [b1, b3]], until: 240s}
  - {at: 180s, do: rollout-resume, on: b1}
  - {at: 185s, fault: agent-crash, envoys: web1.b1.*, until: 8m}
expect:
  - {at: 170s, expect: {on: b3, rollout: halted, wave: 1}}
  - {at: 230s, expect: {on: b3, rollout: running, wave: 1}}
  - {at: 400s, expect: {on: b3, rollout: finished}}

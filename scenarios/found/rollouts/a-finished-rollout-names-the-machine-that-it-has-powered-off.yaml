name: a finished rollout names the machine that it has powered off
about: The budget takes one silent machine, so only the result tells of it. It expects nothing, so an oracle has to notice the bug.
catches: finish-omits-silenced-machines
bolts: {count: 1, checkin: 10s, forget_after: 2m, each: {b1: {standalone: true}}}
settle: 2m
steps:
  - {at: 1s, do: publish, on: b1, says: old}
  - {at: 2s, do: enroll, on: b1, envoys: 13, hostname: "web{n}.b1.example.com"}
  - {at: 40s, do: publish, on: b1, says: new, plan: {waves: [{match: [web1.b1.example.com]}, rest]}, harm: {does: powers-off, envoys: web7.b1.example.com, after: 15s}}
  - {at: 6m, do: rollout-status, on: b1}

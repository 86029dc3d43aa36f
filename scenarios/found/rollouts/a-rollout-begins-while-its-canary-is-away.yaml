name: a rollout begins while its canary is away
about: The disk names the rollout before any machine has it, or a start would take it for a successor once more.
catches: new-rollout-is-not-stored
bolts: {count: 2, tier1: 5s, checkin: 10s}
settle: 2m
steps:
  - {at: 0s, do: found, on: b1}
  - {at: 1s, do: admit, bolts: [b2], by: b1}
  - {at: 10s, do: enroll, on: [b1, b2], envoys: 2, hostname: "web{n}.{name}.example.com"}
  - {at: 20s, do: publish, on: b1, says: old}
  - {at: 58s, fault: agent-crash, envoys: web1.b1.example.com, until: 8m}
  - {at: 60s, do: publish, on: b1, says: new, plan: {waves: [{match: [web1.b1.example.com]}, {rest: true}]}}

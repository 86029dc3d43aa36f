name: an operator and a machine have halted a rollout at a founding
about: The operator's halt goes with it, so the change cannot be staged again.
bolts: {count: 2, tier1: 5s, tier2: 1m, checkin: 10s, each: {b1: {standalone: true, peers: {standby: b2}}, b2: {standalone: true}}}
settle: 2m
steps:
  - {at: 120s, do: found, on: b1}
  - {at: 121s, do: admit, bolts: [b2], by: b1}
  - {at: 5s, do: enroll, on: b1, envoys: 4, hostname: "web{n}.b1.example.com"}
  - {at: 6s, do: enroll, on: b1, envoys: 3, hostname: "db{n}.b1.example.com"}
  - {at: 10s, do: publish, on: b1, says: one}
  - {at: 20s, do: publish-crates, on: b1, says: a, lines: [{match: "*", crates: [web], port: 8001}]}
  - {at: 1m, do: publish-crates, on: b1, says: two, lines: [{match: "*", crates: [web], port: 8002}], plan: {waves: [{canaries: 1}, {match: ["web*.b1.example.com"], bake: 30m}, rest]}, harm: {does: fails}}
  - {at: 100s, do: rollout-halt, on: b1}
  - {at: 110s, id: before, do: publish-crates, on: b1, says: two, lines: [{match: "*", crates: [web, tools], port: 8002}], plan: {waves: [{canaries: 1}, {match: ["web*.b1.example.com"], bake: 30m}, rest]}, stacks: checked}
  - {at: 150s, id: after, do: publish-crates, on: b1, says: two, lines: [{match: "*", crates: [web, tools], port: 8002}], plan: {waves: [{canaries: 1}, {match: ["web*.b1.example.com"], bake: 30m}, rest]}, stacks: checked}
expect:
  - {at: 95s, expect: {on: b1, rollout: halted}}
  - {at: 3m, expect: {answer: before, is: [ROLLOUT_UNDECIDED]}}
  - {at: 3m, expect: {answer: after, is: [ROLLOUT_UNDECIDED]}}

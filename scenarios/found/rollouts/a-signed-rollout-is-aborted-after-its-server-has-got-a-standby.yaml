name: a signed rollout is aborted after its server has got a standby
about: The history begins at the candidate, and the base is exported all the same.
bolts: {count: 2, tier1: 5s, tier2: 1m, checkin: 10s, each: {b1: {standalone: true, peers: {standby: b2}}, b2: {standalone: true}}}
settle: 2m
steps:
  - {at: 120s, do: found, on: b1}
  - {at: 121s, do: admit, bolts: [b2], by: b1}
  - {at: 5s, do: enroll, on: b1, envoys: 4, hostname: "web{n}.b1.example.com"}
  - {at: 6s, do: enroll, on: b1, envoys: 3, hostname: "db{n}.b1.example.com"}
  - {at: 10s, do: publish, on: b1, says: one}
  - {at: 20s, do: set-authors, on: b1, keys: [anna, carol], need: 1}
  - {at: 1m, do: publish-crates, on: b1, says: two, lines: [{match: "*", crates: [web], port: 8002}], plan: {waves: [{canaries: 1}, {match: ["web*.b1.example.com"], bake: 30m}, rest]}}
  - {at: 100s, do: rollout-halt, on: b1}
  - {at: 145s, id: exp, do: ask-config, what: export, version: 2, on: b1}
  - {at: 150s, id: abort, do: rollout-abort, on: b1}
expect:
  - {at: 140s, expect: {on: b1, rollout: halted}}
  - {at: 3m, expect: {on: b1, rollout: aborted}}

name: a signed version is judged by a run after its bake
about: An agent runs a signed catalog at most every 30 seconds. With short check-ins, two of them after the bake prove nothing yet.
bolts: {count: 1, tier1: 5s, checkin: 5s, each: {b1: {standalone: true}}}
settle: 2m
steps:
  - {at: 1s, do: enroll, on: b1, envoys: 2, hostname: "web{n}.b1.example.com"}
  - {at: 2s, do: publish, on: b1, says: old}
  - {at: 9s, do: set-authors, on: b1, keys: [anna, bob, carol], need: 2}
  - {at: 60s, do: publish-crates, on: b1, says: bad, lines: [{match: "*"}], staged: true, harm: {does: fails, after: 5s}}
expect:
  - {finally: {on: b1, rollout: halted, wave: 1}}

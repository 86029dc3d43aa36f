name: going back names only what stays
about: >
  A halted version has added a package, a service, a link and a job to its canary. The rollback says that the package
  stays, and nothing of the others, which the canary's guard reverts.
catches: reverted-resources-are-said-to-stay
bolts: {count: 2, tier1: 5s, checkin: 10s}
steps:
  - {at: 0s, do: found, on: b1}
  - {at: 1s, do: admit, bolts: b2, by: b1}
  - {at: 10s, do: enroll, on: [b1, b2], envoys: 2, hostname: "web{n}.{name}.example.com"}
  - {at: 20s, do: publish-crates, on: b1, says: old, lines: [{match: "*", crates: [accounts]}]}
  - {at: 1m, do: publish-crates, on: b1, says: bad, lines: [{match: "*", crates: [accounts, base, web]}], staged: true, harm: {does: fails}}
  - {at: 4m, id: back, do: rollback, on: b2, version: 1}
expect:
  - {at: 230s, expect: {on: b2, rollout: halted, wave: 1}}
  - {finally: {answer: back, is: [published]}}
  - {finally: {on: b2, rollout: aborted}}

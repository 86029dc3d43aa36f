name: going back names what stays on a first boot
about: A new machine of a group boots on the candidate, and so has no guard. A rollback names the link and the job that it keeps.
catches: first-boots-are-said-to-revert
bolts: {count: 1, tier1: 5s, checkin: 10s}
steps:
  - {at: 0s, do: found, on: b1}
  - {at: 3s, do: publish-crates, on: b1, says: old, lines: [{match: "*", crates: [accounts]}]}
  - {at: 4s, do: make-token, on: b1, as: web, hostnames: "{id}.web.b1.example.com", uses: 10}
  - {at: 5s, do: enroll-with, enrollment_token: web, envoys: 2, hostname: "{id}"}
  - {at: 30s, do: publish-crates, on: b1, says: new, lines: [{match: "*", crates: [accounts, base]}], plan: {waves: [{canaries: 1}, {rest: true, bake: 10m}]}}
  - {at: 2m, do: enroll-with, enrollment_token: web, hostname: "{id}"}
  - {at: 4m, id: back, do: rollback, on: b1, version: 1}
expect:
  - {at: 230s, expect: {version: new, exactly: 3}}
  - {finally: {answer: back, is: [published]}}
  - {finally: {on: b1, rollout: aborted}}

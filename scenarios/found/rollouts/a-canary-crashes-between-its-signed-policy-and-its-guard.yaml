name: a canary crashes between its signed policy and its guard
about: >-
  It comes back after its silence has halted the rollout. It has the version without the stamp, and its authors forbid
  the base. The bolt gives it a guard all the same, so it takes back the version that cuts it off.
catches: kept-release-has-no-guard
bolts: {count: 1, checkin: 5s}
settle: 3m
steps:
  - {at: 100ms, do: found, on: b1}
  - {at: 5s, do: enroll, on: b1, envoys: 2, hostname: "db{n}.b1.example.com"}
  - {at: 10s, do: set-authors, on: b1, keys: [anna, bob, carol], need: 1}
  - {at: 15s, do: publish-crates, on: b1, says: old, lines: [{match: "*", crates: [base]}]}
  - {at: 60s, fault: agent-crash-at-write, envoys: "*", until: 2m, number: 1, moment: before}
  - {at: 61s, do: publish-crates, on: b1, says: ports, lines: [{match: "*", port: 8003, crates: [web]}], plan: {waves: [{canaries: 1}, rest], bake: 10s, guard: 30s}, harm: {does: cuts-off, resource: file /etc/site.conf, contains: listen 8003;, after: 0s, envoys: "*"}}

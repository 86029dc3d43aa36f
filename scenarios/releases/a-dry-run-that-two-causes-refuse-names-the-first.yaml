name: a dry run that two causes refuse names the first
about: >-
  The folder holds the changes of a halted version, and a bolt is too old for the policy. The dry run is refused for
  the same cause as the publish.
seed: 140040356
bolts: {count: 4, tier1: 5s, tier2: 1m, checkin: 5s, each: {b2: {release: ab8d57b0}}}
settle: 2m30s
steps:
  - {at: 100ms, do: found, on: b1}
  - {at: 1s, do: admit, bolts: [b2, b3, b4], by: b1}
  - {at: 32s, do: enrol, on: b3, envoys: 6, hostname: "web{n}.b3.example.com"}
  - {at: 37s, do: set-authors, on: b4, keys: [anna, anna-2, bob, carol, dan, erin], need: 2}
  - {at: 56s953ms, do: publish-crates, on: b4, says: ports, lines: [{match: web3.b4.example.com, port: 8002, crates: [web]}, {match: web4.b4.example.com, port: 8002, crates: [web]}, {match: web2.b4.example.com, port: 8002, crates: [web]}, {match: "*", port: 8002, crates: [web]}], edition: 2, plan: {waves: [{share: 25%}, {share: 35%}, rest]}, confirm: 300ms, leave_behind: true}
  - {at: 1m3s50ms, fault: agent-crash, envoys: web6.b3.example.com, until: 2m58s}
  - {at: 1m39s407ms, do: set-authors, on: b4, keys: [anna, anna-2, bob, carol, dan, erin], need: 2, dry_run: first, id: asked}
  - {at: 3m33s, do: repair, activate: false}
  - {at: 3m48s, do: repair, activate: false}
  - {at: 4m3s, do: repair, activate: false}
expect:
  - {finally: {answer: asked, is: [ROLLOUT_UNDECIDED]}}

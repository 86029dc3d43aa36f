name: a preview leaves out bolts of ab8d57b0
about: They cannot read a plan, which is a cause to leave them out although they run.
seed: 99100392
bolts: {count: 4, tier1: 5s, tier2: 1m, checkin: 8s, each: {b2: {release: ab8d57b0}, b3: {release: ab8d57b0}}}
settle: 2m42s
steps:
  - {at: 100ms, do: found, on: b1}
  - {at: 1s, do: admit, bolts: [b2, b3, b4], by: b1}
  - {at: 3m35s, do: publish-crates, on: b4, says: ports, lines: [{match: web2.b1.example.com, port: 8003, crates: [web]}, {match: web1.b4.example.com, port: 8003, crates: [web]}, {match: web3.b4.example.com, port: 8003, crates: [web]}, {match: "*", port: 8003, crates: [web]}], edition: 3, leave_behind: true}
  - {at: 4m23s, do: publish-crates, on: b1, says: ports, lines: [{match: web2.b1.example.com, port: 8004, crates: [web]}, {match: web1.b4.example.com, port: 8004, crates: [web]}, {match: web3.b4.example.com, port: 8004, crates: [web]}, {match: "*", port: 8004, crates: [web]}], edition: 4, plan: {waves: [{match: [web2.b1.example.com]}, rest]}, leave_behind: true}
  - {at: 7m57s608ms, do: repair, activate: true}
  - {at: 8m12s608ms, do: repair, activate: true}
  - {at: 8m27s608ms, do: repair, activate: true}
expect:
  - {finally: {on: b1, rollout: finished}}

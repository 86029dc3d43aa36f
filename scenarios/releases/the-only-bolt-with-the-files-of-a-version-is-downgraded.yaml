name: the only bolt with the files of a version is downgraded
about: No peer has fetched the files before ab8d57b0 deletes them.

seed: 119000767
bolts: {count: 2, tier1: 5s, tier2: 1m, checkin: 10s, each: {}}
settle: 2m50s
steps:
  - {at: 100ms, do: found, on: b1}
  - {at: 1s, do: admit, bolts: [b2], by: b1}
  - {at: 1m6s48ms, fault: isolate, bolts: b1, until: 2m27s837ms}
  - {at: 1m36s766ms, do: publish-crates, on: b1, says: ports, lines: [{match: web1.b2.example.com, port: 8003, crates: [web]}, {match: web3.b1.example.com, port: 8002, crates: [web]}, {match: "*", port: 8002, crates: [web, assets]}], edition: 3, plan: {waves: [{canaries: 1}, {match: [web2.*], bake: 24s}, rest]}, now: true, leave_behind: true}
  - {at: 2m193ms, do: publish, on: b1, says: at 2m193ms, dry_run: first}
  - {at: 2m26s60ms, do: downgrade, bolts: b1}
  - {at: 2m57s, do: upgrade, bolts: b1}
  - {at: 3m32s, do: repair, activate: true}
  - {at: 3m47s, do: repair, activate: true}
  - {at: 4m2s, do: repair, activate: true}
expect:
  - {finally: {on: b2, gives: at 2m193ms}}

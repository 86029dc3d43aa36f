name: a stand-in witness asks a bolt that is still starting
about: The bolt has lost its disk, and refuses the question. It is asked again, so that `audit verify --since` can pass over the break.
seed: 139500236
bolts: {count: 6, tier1: 5s, tier2: 1m, checkin: 10s, each: {b1: {standalone: false, peers: {standby: b2, sync: none, journal: 64MiB}}, b2: {standalone: false}}}
settle: 2m50s
allow_refusals: true
steps:
  - {at: 100ms, do: found, on: b1}
  - {at: 1s, do: admit, bolts: [b2, b3, b4], by: b1}
  - {at: 2m6s424ms, do: invite, on: b3, as: queued-126424, dry_run: first}
  - {at: 2m7s483ms, do: join, bolt: b6, with: queued-126424, dry_run: first}
  - {at: 2m47s72ms, fault: isolate, bolts: b2, until: 4m31s}
  - {at: 3m15s811ms, do: publish-crates, on: b1, says: ports, lines: [{match: web3.b3.example.com, port: 8006, crates: [web]}, {match: web1.b3.example.com, port: 8006, crates: [web]}, {match: web2.b3.example.com, port: 8006, crates: [web]}, {match: "*", port: 8006, crates: [web, assets]}], edition: 6, plan: {waves: [{share: 25%}, rest], tolerate: 1}}
  - {at: 3m52s319ms, fault: lose-disk, bolt: b1, until: 3m57s444ms}
  - {at: 5m6s, do: repair, activate: false}
  - {at: 5m21s, do: repair, activate: false}
  - {at: 5m36s, do: repair, activate: false}

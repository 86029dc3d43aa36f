name: every bolt is downgraded and deletes the files of a version
about: No bolt can read the staged version while it runs ab8d57b0, so none keeps its files.
seed: 116000111
bolts: {count: 3, tier1: 5s, tier2: 1m, checkin: 10s, each: {}}
settle: 2m50s
steps:
  - {at: 100ms, do: found, on: b1}
  - {at: 1s, do: admit, bolts: [b2, b3], by: b1}
  - {at: 30s, do: enrol, on: b1, envoys: 2, hostname: "web{n}.b1.example.com"}
  - {at: 57s998ms, do: publish-crates, on: b3, says: ports, lines: [{match: web1.b1.example.com, port: 8002, crates: [web]}, {match: web2.b2.example.com, port: 8002, crates: [web]}, {match: "*", port: 8002, crates: [web, assets]}], edition: 2, plan: {waves: [{canaries: 1, bake: 32s}, {match: [web2.*], bake: 32s}, {share: 10%}, rest]}, harm: {does: cuts-off, resource: file /etc/site.conf, contains: listen 8002;, after: 4s, envoys: web1.*}, leave_behind: true}
  - {at: 1m59s450ms, do: downgrade, bolts: b3}
  - {at: 2m48s568ms, do: downgrade, bolts: b1}
  - {at: 3m8s302ms, fault: isolate, bolts: b2, until: 3m35s963ms}
  - {at: 3m9s394ms, do: publish-crates, on: b1, says: ports, lines: [{match: web1.b1.example.com, port: 8003, crates: [web]}, {match: web2.b2.example.com, port: 8003, crates: [web]}, {match: "*", port: 8003, crates: [web, assets]}], edition: 3, leave_behind: true}
  - {at: 3m31s184ms, do: upgrade, bolts: b1}
  - {at: 3m36s915ms, fault: pause, bolt: b1, until: 4m2s}
  - {at: 3m51s99ms, do: downgrade, bolts: b2}
  - {at: 4m32s, do: return, on: b1, bolt: b2}
  - {at: 4m37s, do: repair, activate: false}
  - {at: 4m52s, do: repair, activate: false}
  - {at: 5m7s, do: repair, activate: false}
expect:
  - {finally: {that: all rosters equal}}
  - {finally: {on: b3, gives: ports}}

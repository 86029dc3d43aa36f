name: a successor that has left keeps its name in a search
about: b4 succeeds b1, takes its name and leaves. An order that names b1 may then concern b4.
seed: 88
bolts: {count: 5, tier1: 5s, tier2: 1m, checkin: 4s}
settle: 2m26s
allow_refusals: true
steps:
  - {at: 100ms, do: found, on: b1}
  - {at: 1s, do: admit, bolts: [b2, b3], by: b1}
  - {at: 59s, do: invite, on: b1, as: last-of-b1, ttl: 1h, for: b5}
  - {at: 1m, do: leave, bolt: b1, successor: b4}
  - {at: 1m3s, do: list-invites, on: b2}
  - {at: 1m7s787ms, do: invite, on: b4, as: last-of-b4, ttl: 1h, for: b5}
  - {at: 1m8s227ms, do: publish-crates, on: b4, says: at 1m8s227ms, lines: [{match: web2.*, crates: [web, team], port: 82}, {match: web1.b1.example.com, crates: [web, base, team], port: 83}, {match: web2.b1.example.com, crates: [team], port: 81}, {match: "*", crates: [team], port: 83}], without: ["line /etc/db.conf: pass"], edition: 5, dry_run: first}
  - {at: 1m8s787ms, do: drain, on: b2, bolt: b4}
  - {at: 1m11s141ms, do: admit, bolts: b4, by: b2}
  - {at: 1m14s4ms, do: leave, bolt: b4}
  - {at: 1m14s261ms, do: follow-advice}
  - {at: 2m46s, fault: stop, bolt: b1}
  - {at: 2m51s, do: repair, activate: true}
  - {at: 3m6s, do: repair, activate: true}
  - {at: 3m21s, do: repair, activate: true}
expect:
  - {at: 3m30s, expect: {bolt: b4, is: left}}

name: a keeper drops a copy during the second read
about: A list of journals stays complete although superseded copies give way during both reads of its pages.
seed: 1159
network: {latency: 1ms..20ms}
bolts: {count: 5, tier1: 5s, tier2: 10s, checkin: 10s, tiny: [fleet-page, policy-page, copy-page, reconciliation-page, envoy-page, exchanges, reports], each: {}}
settle: 2m50s
steps:
  - {at: 100ms, do: found, on: b1}
  - {at: 1s, do: admit, bolts: [b2, b3], by: b1}
  - {at: 30s, do: enroll, on: b1, envoys: 2, hostname: "web{n}.b1.example.com"}
  - {at: 31s, do: enroll, on: b2, envoys: 2, hostname: "web{n}.b2.example.com"}
  - {at: 32s, do: enroll, on: b3, envoys: 2, hostname: "web{n}.b3.example.com"}
  - {at: 37s239ms, do: pin, on: b1, hostname: before37539.example.org, to: b1}
  - {at: 37s539ms, fault: keep-image, bolt: b1, as: thief-60000}
  - {at: 50s, do: publish, on: b3, says: to be read}
  - {at: 1m, do: publish-crates, on: b2, says: at 1m, lines: [{match: web1.*, crates: [team], port: 81}, {match: db*, crates: [web, accounts, team], port: 82}, {match: web2.b1.example.com, crates: [web, assets, team], port: 81}, {match: "*", crates: [team], port: 82}], without: [], edition: 3}
  - {at: 1m, fault: thief, bolt: b1, image: thief-60000, as: thief-60000}
  - {at: 1m1s237ms, do: invite, on: b3, as: at-61237-318, ttl: 1m}
  - {at: 1m3s59ms, do: read-journal, on: b3, forward: true, limit: 3, pages: 12, gap: 2s}
  - {at: 1m3s59ms, do: show-envoy, on: b1, machine: web1.b2.example.com, source: fanout}
  - {at: 1m44s1ms, fault: power-cut, bolt: thief-60000}
  - {at: 2m14s, do: remove, on: b3, bolt: b1, recovery: true}
  - {at: 2m19s, do: repair, activate: true}
  - {at: 2m34s, do: repair, activate: true}
  - {at: 2m49s, do: repair, activate: true}

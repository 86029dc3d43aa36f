name: a removal does not ask a clone
about: Only the clone of the remover has the last row of the removed bolt. No stream leads to it, so the cut leaves that row out.
seed: 4225
catches: broken-link-counts-as-not-done
bolts: {count: 4, tier1: 5s, tier2: 10s, checkin: 10s, stale_after: 20s, each: {b2: {multicast: false, drift: -10000}, b1: {drift: -50}, b3: {drift: 500}, b4: {drift: 10000}}}
settle: 2m50s
steps:
  - {at: 100ms, do: found, on: b1}
  - {at: 1s, do: admit, bolts: [b2, b3, b4], by: b1}
  - {at: 30s, do: enroll, on: b1, envoys: 1, hostname: "web{n}.b1.example.com"}
  - {at: 31s, do: enroll, on: b2, envoys: 1, hostname: "web{n}.b2.example.com"}
  - {at: 40s, do: publish, on: b4, says: before the authors}
  - {at: 41s749ms, fault: keep-image, bolt: b3, as: backup-b3-60000}
  - {at: 45s, do: set-authors, on: b4, keys: [anna, anna-2, bob, carol], need: 2}
  - {at: 51s544ms, fault: keep-image, bolt: b2, as: thief-73204}
  - {at: 51s544ms, do: mark, bolt: b2, as: thief-73204}
  - {at: 1m, fault: old-image, bolt: b3, image: backup-b3-60000}
  - {at: 1m14ms, fault: lost-answer, envoys: "*.b2.example.com", until: 1m42s922ms, says: policy}
  - {at: 1m3s848ms, fault: keep-image, bolt: b3, as: backup-b3-73688}
  - {at: 1m3s926ms, do: publish-crates, on: b2, says: at 1m3s926ms, lines: [{match: db*, crates: [base, web, db]}, {match: "*", crates: [base, web, tools, accounts], port: 83}], without: [], edition: 5}
  - {at: 1m4s126ms, do: publish-crates, on: b2, says: at 1m3s926ms again, lines: [{match: db*, crates: [base, web, db]}, {match: "*", crates: [base, web, tools, accounts], port: 83}], without: [file /etc/db.pass], edition: 1}
  - {at: 1m4s267ms, fault: lose-disk, bolt: b4, until: 1m34s881ms}
  - {at: 1m4s269ms, fault: clone, bolt: b3, as: clone-64269}
  - {at: 1m4s848ms, fault: keep-image, bolt: b3, as: backup-b3-73445}
  - {at: 1m6s710ms, do: reassign, on: b3, envoy: web1.b2.example.com, from: b2, to: b4}
  - {at: 1m13s187ms, fault: move, bolts: b2}
  - {at: 1m13s204ms, fault: thief, bolt: b2, image: thief-73204, as: thief-73204}
  - {at: 1m13s422ms, fault: lose-disk, bolt: b1, until: 1m25s303ms}
  - {at: 1m13s445ms, fault: old-image, bolt: b3, image: backup-b3-73445}
  - {at: 1m13s688ms, fault: old-image, bolt: b3, image: backup-b3-73688}
  - {at: 1m13s887ms, do: pin, on: thief-73204, hostname: web1.b1.example.com, to: b2}
  - {at: 1m24s150ms, fault: stop, bolt: b2}
  - {at: 1m24s150ms, do: remove, on: b3, bolt: b2, recovery: true}
  - {at: 1m33s665ms, fault: power-cut, bolt: clone-64269}
  - {at: 1m39s160ms, do: repair}
  - {at: 1m39s588ms, do: repair}
  - {at: 2m1s1ms, fault: power-cut, bolt: clone-64269}
  - {at: 2m1s1ms, fault: power-cut, bolt: thief-73204}
  - {at: 2m31s, do: remove, on: b3, bolt: b2, recovery: true}
  - {at: 2m36s, do: repair, activate: false}
  - {at: 2m51s, do: repair, activate: false}
  - {at: 3m6s, do: repair, activate: false}

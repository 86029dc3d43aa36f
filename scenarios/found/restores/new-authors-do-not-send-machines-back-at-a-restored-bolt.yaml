name: new authors do not send machines back at a restored bolt
about: A restored bolt learns of a new list of authors while it still fetches the files of later versions. Its machines keep the version that they have.
catches: new-authors-send-machines-back
seed: 115000179
bolts: {count: 4, tier1: 5s, tier2: 1m, checkin: 10s, each: {}}
settle: 2m50s
allow_refusals: true
steps:
  - {at: 100ms, do: found, on: b1}
  - {at: 1s, do: admit, bolts: [b2, b3, b4], by: b1}
  - {at: 30s, do: enroll, on: b1, envoys: 3, hostname: "web{n}.b1.example.com"}
  - {at: 31s, do: enroll, on: b2, envoys: 3, hostname: "web{n}.b2.example.com"}
  - {at: 1m29s383ms, do: publish-crates, on: b1, says: at 1m29s383ms, lines: [{match: web1.*, crates: []}, {match: "*", crates: []}], without: ["line /etc/db.conf: pass"], edition: 4}
  - {at: 1m30s383ms, fault: keep-image, bolt: b2, as: slow-b2-89383}
  - {at: 1m30s483ms, do: publish-crates, on: b1, says: after slow-b2-89383, lines: [{match: "*", crates: [assets]}], without: [directory /opt/base], edition: 47}
  - {at: 1m31s383ms, do: push, on: b2, bolt: b2}
  - {at: 1m34s383ms, fault: old-image, bolt: b2, image: slow-b2-89383}
  - {at: 1m34s383ms, fault: disk-slow, bolt: b2, by: 500ms, until: 1m53s32ms}
  - {at: 1m35s955ms, do: set-authors, on: b4, keys: [anna, bob, carol, dan, erin], need: 3}
  - {at: 6m2s, do: repair, activate: true}
  - {at: 6m17s, do: repair, activate: true}
  - {at: 6m32s, do: repair, activate: true}

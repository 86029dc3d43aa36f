name: a restored bolt halts a rollout while its peers still sync
about: Its later rows are written at all peers, whose disks are slow. They have not taken them yet, so it has caught up and may sign the halt.
seed: 2027124
bolts: {count: 4, tier1: 5s, tier2: 1m, checkin: 10s, each: {}}
settle: 2m50s
allow_refusals: true
steps:
  - {at: 100ms, do: found, on: b1}
  - {at: 1s, do: admit, bolts: [b2, b3, b4], by: b1}
  - {at: 12s, do: make-token, on: b3, as: group, hostnames: "web-{id}.group.b3.example.com", uses: 4}
  - {at: 14s, do: enroll-with, enrollment_token: group, envoys: 4, hostname: "{id}"}
  - {at: 3m1s, do: repair, activate: true}
  - {at: 3m4s, do: publish-crates, on: b1, says: ports, lines: [{match: "*", port: 8003, crates: [web]}], edition: 3}
  - {at: 3m9s, do: publish-crates, on: b1, says: ports, lines: [{match: "*", port: 8004, crates: [web]}], edition: 4, plan: {waves: [{canaries: 1}, rest], bake: 7m30s}}
  - {at: 3m17s438ms, fault: keep-image, bolt: b3, as: before-199438}
  - {at: 3m19s437ms, fault: disk-slow, by: 3s, until: 3m22s6ms, bolt: b1}
  - {at: 3m19s437ms, fault: disk-slow, by: 3s, until: 3m22s6ms, bolt: b2}
  - {at: 3m19s437ms, fault: disk-slow, by: 3s, until: 3m22s6ms, bolt: b4}
  - {at: 3m19s438ms, do: publish-crates, on: b3, says: ports, lines: [{match: "*", port: 8005, crates: [web]}], edition: 5, plan: {waves: [{canaries: 1}, rest], bake: 45s}}
  - {at: 3m21s906ms, fault: old-image, bolt: b3, image: before-199438, notice: true}
  - {at: 4m18s216ms, do: publish-crates, on: b4, says: ports, lines: [{match: "*", port: 8006, crates: [web]}], edition: 6}
expect:
  - {at: 3m22s300ms, expect: {on: b3, check: restore, is: ok}}

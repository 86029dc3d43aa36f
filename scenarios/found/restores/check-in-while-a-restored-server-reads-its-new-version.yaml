name: check-in while a restored server reads its new version
about: A machine with a later version keeps it until the server serves what it has just published.
seed: 99201818
bolts: {count: 1, tier1: 5s, tier2: 1m, checkin: 10s, tiny: [fleet-page, policy-page, whole-fleet, fleet-commit, reports], each: {b1: {standalone: true}}}
settle: 2m50s
allow_refusals: true
steps:
  - {at: 30s, do: enroll, on: b1, envoys: 6, hostname: "web{n}.b1.example.com"}
  - {at: 1m, do: publish-crates, on: b1, says: at 1m, lines: [{match: "*", crates: [assets]}], without: [file /etc/obsolete], edition: 2}
  - {at: 1m1s, fault: keep-image, bolt: b1, as: slow-b1-60000}
  - {at: 1m1s100ms, do: publish-crates, on: b1, says: after slow-b1-60000, lines: [{match: "*", crates: [assets]}], without: [file /etc/motd], edition: 7}
  - {at: 1m2s, do: push, on: b1, bolt: b1}
  - {at: 1m5s, fault: old-image, bolt: b1, image: slow-b1-60000}
  - {at: 1m5s, fault: disk-slow, bolt: b1, by: 500ms, until: 1m17s145ms}
  - {at: 1m12s779ms, do: publish-crates, on: b1, says: at 1m12s779ms, lines: [{match: web2.*, crates: [accounts], port: 83}, {match: web1.*, crates: [accounts]}, {match: "*", crates: [], port: 82}], without: [directory /opt/base, file /etc/motd, file /etc/obsolete], edition: 3, stacks: checked}
  - {at: 2m30s, do: repair, activate: true}
  - {at: 2m45s, do: repair, activate: true}
  - {at: 3m, do: repair, activate: true}

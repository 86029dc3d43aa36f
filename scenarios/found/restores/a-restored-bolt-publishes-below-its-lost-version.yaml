name: a restored bolt publishes below its lost version
about: The lost version stays the newest. The history calls it missing, and the check of the policy fails.
seed: 3
bolts: {count: 2, tier1: 5s, tier2: 1m, checkin: 10s, each: {b1: {tier2: 7s}}}
settle: 2m50s
allow_refusals: true
steps:
  - {at: 100ms, do: found, on: b1}
  - {at: 1s, do: admit, bolts: [b2], by: b1}
  - {at: 30s, do: enroll, on: b1, envoys: 1, hostname: "web{n}.b1.example.com"}
  - {at: 1m3s327ms, fault: delay, by: 200ms..2s, from: b2, until: 1m25s229ms}
  - {at: 1m10s21ms, do: publish-crates, on: b2, says: at 1m10s21ms, lines: [{match: "*", crates: [base, tools, accounts, assets], port: 83}], without: [group ops], edition: 1, stacks: forced}
  - {at: 1m11s521ms, fault: keep-image, bolt: b2, as: folder-b2-70021}
  - {at: 1m13s21ms, do: publish-crates, on: b2, says: at 1m10s21ms lost, lines: [{match: "*", crates: [base, tools, accounts, assets], port: 83}], without: [group ops], edition: 1, stacks: checked}
  - {at: 1m16s21ms, fault: old-image, bolt: b2, image: folder-b2-70021}
  - {at: 1m17s521ms, do: publish-crates, on: b2, says: at 1m10s21ms edited, lines: [{match: "*", crates: [base, tools, accounts, assets], port: 83}], without: [group ops], edition: 1, stacks: checked}
  - {at: 2m54s, do: repair, activate: true}
  - {at: 3m9s, do: repair, activate: true}
  - {at: 3m24s, do: repair, activate: true}

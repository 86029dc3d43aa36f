name: admitted behind a cut, without multicast
about: The members drop the bolt before the removal reaches it. It learns of that when one refuses it, long before its next audit.
catches: refused-bolt-waits-for-its-audit
seed: 497
bolts: {count: 6, tier1: 5s, tier2: 300s, checkin: 10s, multicast: false, each: {}}
settle: 2m50s
steps:
  - {at: 100ms, do: found, on: b1}
  - {at: 1s, do: admit, bolts: [b2, b3, b4], by: b1}
  - {at: 2m27s554ms, do: pin, on: b4, hostname: before147854.example.org, to: b4}
  - {at: 2m27s854ms, do: mark, bolt: b4, as: b4-until-147854}
  - {at: 2m28s152ms, do: admit, bolts: b6, by: b4}
  - {at: 2m32s434ms, do: invite, on: b2, as: queued-152434}
  - {at: 2m33s434ms, fault: disk-slow, bolt: b2, by: 200ms, until: 2m34s434ms}
  - {at: 2m47s279ms, do: remove, on: b2, bolt: b4, cut: b4-until-147854}
  - {at: 3m31s, do: repair, activate: true}
  - {at: 3m46s, do: repair, activate: true}
  - {at: 4m1s, do: repair, activate: true}

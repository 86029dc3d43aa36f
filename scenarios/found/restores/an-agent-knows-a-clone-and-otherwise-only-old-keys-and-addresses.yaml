name: an agent knows a clone and otherwise only old keys and addresses
about: The agent cannot reach any member, which the manual admits.

seed: 122002476
bolts: {count: 5, tier1: 5s, tier2: 10s, checkin: 10s, each: {b2: {tier1: 4s}}}
settle: 2m50s
allow_refusals: true
steps:
  - {at: 100ms, do: found, on: b1}
  - {at: 1s, do: admit, bolts: [b2, b3, b4, b5], by: b1}
  - {at: 34s, do: enroll, on: b5, envoys: 2, hostname: "web{n}.b5.example.com"}
  - {at: 1m58s39ms, fault: clone, bolt: b3, as: clone-118039}
  - {at: 2m19s78ms, fault: misdirect, bolt: b4, to: b3, until: 2m22s415ms}
  - {at: 2m21s509ms, fault: clone, bolt: b3, as: clone-141509}
  - {at: 2m57s870ms, fault: new-tls-key, bolt: b1}
  - {at: 3m18s630ms, fault: power-cut, bolt: clone-141509}
  - {at: 3m21s810ms, fault: take-address, bolt: b5, from: b2}
  - {at: 3m23s121ms, fault: new-tls-key, bolt: b4}
  - {at: 4m1ms, fault: power-cut, bolt: clone-118039}
  - {at: 4m1ms, fault: power-cut, bolt: clone-141509}
  - {at: 4m35s, do: repair, activate: true}
  - {at: 4m50s, do: repair, activate: true}
  - {at: 5m5s, do: repair, activate: true}

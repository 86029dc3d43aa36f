name: machine at a standby that missed publishes
about: The standby is off while the primary publishes, and is promoted when that dies. Machines that have the later version must not go back to the one that the standby has.
seed: 132
bolts: {count: 2, tier1: 5s, tier2: 1m, checkin: 10s, each: {b1: {standalone: false, peers: {standby: b2, sync: none, journal: 64MiB}}, b2: {standalone: false}}}
settle: 100s
steps:
  - {at: 100ms, do: found, on: b1}
  - {at: 500ms, do: invite, on: b1, as: for-b2}
  - {at: 1s, do: join, bolt: b2, with: for-b2}
  - {at: 4s, do: enroll, on: b1, hostname: web2.b1.example.com, beside: b2}
  - {at: 24s244ms, do: publish, on: b1, says: at 24s244ms on b1}
  - {at: 25s627ms, fault: crash, bolt: b2, until: 27s285ms}
  - {at: 25s727ms, do: publish, on: b1, says: at 25s727ms on b1}
  - {at: 25s927ms, do: publish, on: b1, says: at 25s927ms on b1}
  - {at: 26s427ms, do: push, on: b1, bolt: b1}
  - {at: 27s185ms, fault: crash, bolt: b1, until: 37s127ms}
  - {at: 31s254ms, do: promote, on: b2}
  - {at: 34s794ms, do: publish, on: b2, says: at 34s794ms on b2}
  - {at: 1m8s, do: return, on: b1, bolt: b1}

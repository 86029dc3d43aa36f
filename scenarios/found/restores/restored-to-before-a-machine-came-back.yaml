name: a bolt is restored to before a machine came back to it by a rename
about: Its peer tells it of the later placement, which is at the bolt itself. It serves the machine by that.
seed: 40232
bolts: {count: 2, tier1: 5s, tier2: 1m, checkin: 10s, each: {}}
settle: 2m50s
allow_refusals: true
steps:
  - {at: 100ms, do: found, on: b1}
  - {at: 1s, do: admit, bolts: [b2], by: b1}
  - {at: 31s, do: enroll, on: b2, envoys: 3, hostname: "web{n}.b2.example.com"}
  - {at: 1m5s353ms, do: pin, on: b2, hostname: web1.b2.example.com, to: b1}
  - {at: 1m5s386ms, do: rebalance, on: b2, rate: 50}
  - {at: 1m15s254ms, do: make-token, on: b2, as: t6x76254, hostnames: t6x76254-*, uses: 1}
  - {at: 1m16s254ms, do: backup, bolt: b2, as: t6x76254}
  - {at: 1m16s354ms, do: rename-with, enrollment_token: t6x76254, envoys: web1.b2.example.com, hostname: t6x76254-renamed.b2.example.com}
  - {at: 1m53s254ms, do: restore, bolt: b2, backup: t6x76254, keep_config: true, data_lost: true}
  - {at: 3m43s, do: repair, activate: true}
  - {at: 3m58s, do: repair, activate: true}
  - {at: 4m13s, do: repair, activate: true}

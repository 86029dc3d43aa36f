name: an earlier bolt passes on one of two drained machines
about: The first bolt stops counting that machine too early.
seed: 129000166
bolts: {count: 3, tier1: 5s, tier2: 1m, checkin: 10s, each: {b1: {release: ab8d57b0}, b2: {release: ab8d57b0}, b3: {release: ab8d57b0}}}
settle: 2m50s
steps:
  - {at: 100ms, do: found, on: b1}
  - {at: 1s, do: admit, bolts: [b2, b3], by: b1}
  - {at: 30s, do: enrol, on: b1, envoys: 2, hostname: "web{n}.b1.example.com", dry_run: first}
  - {at: 31s, do: enrol, on: b2, envoys: 3, hostname: "web{n}.b2.example.com", dry_run: first}
  - {at: 1m4s749ms, do: pin, on: b2, hostname: web2.b1.example.com, to: b3}
  - {at: 1m4s749ms, do: pin, on: b2, hostname: web1.b2.example.com, to: b3}
  - {at: 1m4s936ms, do: rebalance, on: b2, rate: 50}
  - {at: 1m26s238ms, fault: agent-crash, envoys: "*", until: 1m42s}
  - {at: 1m27s211ms, do: drain, on: b2, bolt: b3, rate: 1}
  - {at: 1m28s901ms, do: drain, on: b1, bolt: b2, rate: 1, dry_run: first}
  - {at: 1m37s806ms, do: drain-status, on: b1, bolt: b3}
  - {at: 2m17s, do: repair, activate: true}
  - {at: 2m32s, do: repair, activate: true}
  - {at: 2m47s, do: repair, activate: true}
expect:
  - {finally: {on: b1, serves: 5}}

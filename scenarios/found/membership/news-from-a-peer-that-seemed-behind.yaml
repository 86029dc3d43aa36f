name: a peer that seemed behind writes a pin
about: The exchange with it was put off by more than an interval. Its next heartbeat shows news, and brings that exchange forward.
seed: 35984
bolts: {count: 5, tier1: 8s, tier2: 30s, checkin: 20s, each: {b1: {tier1: 12s, clock: -200ms}, b5: {multicast: false, drift: -500}, b2: {clock: 600000ms}, b3: {clock: 600000ms}, b4: {clock: -600000ms}}}
settle: 4m26s
steps:
  - {at: 100ms, do: found, on: b1}
  - {at: 1s, do: admit, bolts: [b2, b3, b4, b5], by: b1}
  - {at: 32s, do: enrol, on: b3, envoys: 2, hostname: "web{n}.b3.example.com", dry_run: first}
  - {at: 33s, do: enrol, on: b4, envoys: 2, hostname: "web{n}.b4.example.com"}
  - {at: 34s, do: enrol, on: b5, envoys: 1, hostname: "web{n}.b5.example.com", dry_run: first}
  - {at: 50s, do: publish, on: b3, says: to be read, dry_run: first}
  - {at: 1m, do: where, on: b4, hostname: web1.b2.example.com}
  - {at: 1m, do: explain-route, on: b4, hostname: web1.b2.example.com, dry_run: first}
  - {at: 1m, do: list-pins, on: b4}
  - {at: 1m2s707ms, do: enrol, on: b1, envoys: 4, hostname: "slow93754-{n}.b1.example.com", dry_run: first}
  - {at: 1m9s535ms, do: publish, on: b5, says: at 1m11s947ms on b4, dry_run: first}
  - {at: 1m10s164ms, do: read-runs, on: b1, since: 30s31ms, limit: 5, pages: 12, gap: 100ms, dry_run: first}
  - {at: 1m10s901ms, do: publish, on: b4, says: at 1m10s901ms on b4}
  - {at: 1m10s901ms, do: publish, on: b4, says: at 1m10s901ms on b4}
  - {at: 1m11s847ms, fault: crash, bolt: b3, until: 1m14s202ms}
  - {at: 1m11s947ms, do: publish, on: b4, says: at 1m11s947ms on b4, dry_run: first}
  - {at: 1m12s47ms, do: publish, on: b4, says: at 1m12s47ms on b4, dry_run: first}
  - {at: 1m12s147ms, do: publish, on: b4, says: at 1m12s147ms on b4}
  - {at: 1m12s247ms, do: publish, on: b4, says: at 1m12s247ms on b4, dry_run: first}
  - {at: 1m12s247ms, do: publish, on: b4, says: at 1m12s247ms on b4, dry_run: first}
  - {at: 1m12s647ms, do: push, on: b4, bolt: b4, dry_run: first}
  - {at: 1m14s102ms, fault: crash, bolt: b4, until: 1m56s801ms}
  - {at: 1m26s537ms, do: pin, on: b2, hostname: slow93754-4.b1.example.com, to: b5, dry_run: first}
  - {at: 1m33s754ms, do: enrol, on: b1, envoys: 4, hostname: "slow93754-{n}.b1.example.com"}
  - {at: 1m35s754ms, do: pin, on: b1, hostname: slow93754-1.b1.example.com, to: b5, dry_run: first}
  - {at: 1m35s754ms, do: pin, on: b1, hostname: slow93754-2.b1.example.com, to: b5, dry_run: first}
  - {at: 1m35s754ms, do: pin, on: b1, hostname: slow93754-3.b1.example.com, to: b5, dry_run: first}
  - {at: 1m35s754ms, do: pin, on: b1, hostname: slow93754-4.b1.example.com, to: b5, dry_run: first}
  - {at: 1m36s754ms, do: rebalance, on: b5, rate: 1, dry_run: first}
  - {at: 1m53s401ms, do: takeover, on: b3, bolt: b4}
  - {at: 2m53s, do: return, on: b4, bolt: b4}
  - {at: 3m9s, do: repair, activate: false}
  - {at: 3m24s, do: repair, activate: false}
  - {at: 3m39s, do: repair, activate: false}

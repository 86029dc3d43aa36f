name: the target of a drain restarts with an offer on its disk
about: Its copy of the source is older than the drain, and it lists the machine as moving until it reaches the source.
seed: 51356
catches: stored-copy-looks-fresh
bolts: {count: 4, tier1: 5s, tier2: 30s, checkin: 10s, each: {b1: {stale_after: 10s, segment: far}}}
settle: 1m
allow_refusals: true
steps:
  - {at: 100ms, do: found, on: b1}
  - {at: 1s, do: admit, bolts: [b2, b3, b4], by: b1}
  - {at: 30s, do: enroll, on: b1, envoys: 2, hostname: "web{n}.b1.example.com"}
  - {at: 31s, do: enroll, on: b2, envoys: 1, hostname: "web{n}.b2.example.com"}
  - {at: 32s, do: enroll, on: b3, envoys: 3, hostname: "web{n}.b3.example.com", dry_run: first}
  - {at: 1m, do: reassign, on: b4, envoy: web1.b3.example.com, from: b3, to: b4}
  - {at: 1m354ms, fault: power-cut, bolt: b3, until: 1m33s}
  - {at: 1m894ms, do: drain, on: b4, bolt: b1, rate: 2}
  - {at: 1m1s394ms, do: switch-off-drained, on: b3, bolt: b1, until: 1m27s962ms, dry_run: first}
  - {at: 1m2s318ms, do: drain-order, on: b4, bolt: b1, order: cancel, dry_run: first}
  - {at: 1m9s32ms, do: drain-status, on: b3, bolt: b1, dry_run: first}
  - {at: 1m15s531ms, do: drain-order, on: b4, bolt: b1, order: cancel, dry_run: true}
  - {at: 1m15s553ms, fault: loss, share: 48%, until: 1m20s27ms}
  - {at: 1m15s788ms, do: push, on: b4, envoys: "*", dry_run: first}
  - {at: 1m15s949ms, do: push, on: b4, envoys: "*", dry_run: first}
  - {at: 1m17s324ms, do: follow-advice}
  - {at: 1m30s, fault: restart, bolt: b4}
  - {at: 1m30s1ms, do: read-envoys, on: b4, source: local}
  - {at: 1m31s, do: show-envoy, on: b4, machine: web1.b3.example.com, source: local, dry_run: first}

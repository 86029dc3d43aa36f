name: the clone of an old bolt has just stopped
about: The run ends while peers still hold on to the heartbeat of the stopped clone.
bolts: {count: 4, tier1: 30s, tier2: 1m, checkin: 10s, each: {}}
settle: 6m10s
steps:
  - {at: 100ms, do: found, on: b1}
  - {at: 1s, do: admit, bolts: [b2, b3, b4], by: b1}
  - {at: 1m31s512ms, do: enrol, on: b3, envoys: 3, hostname: "at91512-{n}.b3.example.com"}
  - {at: 2m25s332ms, do: downgrade, bolts: b4}
  - {at: 3m15s3ms, do: push, on: b4, envoys: "*"}
  - {at: 3m32s471ms, fault: clone, bolt: b4, as: clone-212471}
  - {at: 3m33s, fault: pause, bolt: b4, until: 3m48s}
  - {at: 3m48s, fault: power-cut, bolt: clone-212471}
  - {at: 5m23s, do: repair, activate: true}
  - {at: 5m38s, do: repair, activate: true}
  - {at: 5m53s, do: repair, activate: true}
expect:
  - {finally: {that: all rosters equal}}
  - {finally: {on: b1, sees: b4, marked: [stale]}}

name: a forged journal has only dead witnesses
about: Both witnesses were declared dead and are out of reach, so audit verify can name none.
seed: 116001204
bolts: {count: 3, tier1: 5s, tier2: 1m, checkin: 10s}
settle: 2m50s
allow_refusals: true
steps:
  - {at: 100ms, do: found, on: b1}
  - {at: 1s, do: admit, bolts: [b2, b3], by: b1}
  - {at: 31s, do: enroll, on: b2, envoys: 1, hostname: "web{n}.b2.example.com"}
  - {at: 1m, fault: crash, bolt: b2, until: 1m1s}
  - {at: 1m, do: tamper-journal, bolt: b2, how: forge, entry: 0}
  - {at: 1m38s585ms, fault: crash, bolt: b3, until: 1m56s85ms}
  - {at: 1m38s585ms, fault: crash, bolt: b1, until: 2m30s713ms}
  - {at: 1m55s585ms, do: takeover, on: b2, bolt: b3, dry_run: first}
  - {at: 2m713ms, do: takeover, on: b2, bolt: b1, dry_run: first}
  - {at: 2m1s243ms, fault: stop, bolt: b2, until: 2m2s386ms}
  - {at: 2m30s377ms, fault: stream-cut, until: 2m46s}
  - {at: 2m46s, do: verify-journals, on: b2, dry_run: first, id: asked}
  - {at: 2m46s, do: show-envoy, on: b1, machine: web1.b2.example.com, digits: 10, source: local, fresh: true, dry_run: first}
  - {at: 3m21s, do: repair, activate: false}
  - {at: 3m36s, do: repair, activate: false}
  - {at: 3m51s, do: repair, activate: false}
expect:
  - {finally: {answer: asked, is: [intact]}}

name: only one witness still hears a bolt
about: The dry run of the takeover does not ask that witness, and the order does.

seed: 123000223
bolts: {count: 5, tier1: 5s, tier2: 1m, checkin: 10s, multicast: false}
settle: 2m50s
allow_refusals: true
steps:
  - {at: 100ms, do: found, on: b1}
  - {at: 1s, do: admit, bolts: [b2, b3, b4, b5], by: b1}
  - {at: 1m, fault: stop, bolt: b5, until: 1m21s702ms}
  - {at: 1m7s33ms, fault: isolate, bolts: b4, until: 1m49s314ms}
  - {at: 1m58s226ms, fault: crash, bolt: b4, until: 2m1s187ms}
  - {at: 2m997ms, do: takeover, on: b2, bolt: b4, dry_run: first, id: asked}
  - {at: 2m35s, do: return, on: b1, bolt: b4}
  - {at: 2m40s, do: repair, activate: false}
  - {at: 2m55s, do: repair, activate: false}
  - {at: 3m10s, do: repair, activate: false}
expect:
  - {finally: {answer: asked, is: [NOT_DEAD]}}

name: a bolt that cannot write does not know a new member
about: It has a link to the member, but could not store its admission, so its audit log does not name it.

seed: 122004716
bolts: {count: 4, tier1: 5s, tier2: 1m, checkin: 10s, each: {}}
settle: 2m50s
allow_refusals: true
steps:
  - {at: 100ms, do: found, on: b1}
  - {at: 1s, do: admit, bolts: [b2], by: b1}
  - {at: 1m43s153ms, fault: disk-read-only, bolt: b2, until: 2m26s751ms}
  - {at: 1m45s426ms, do: invite, on: b1, as: queued-105426}
  - {at: 1m45s447ms, do: join, bolt: b4, with: queued-105426}
  - {at: 1m46s436ms, do: join, bolt: b4, with: queued-105426}
  - {at: 1m47s584ms, do: read-journal, on: b2, kind: order, result: done, limit: 40, pages: 12, gap: 100ms}
  - {at: 3m2s, do: repair, activate: true}
  - {at: 3m17s, do: repair, activate: true}
  - {at: 3m32s, do: repair, activate: true}

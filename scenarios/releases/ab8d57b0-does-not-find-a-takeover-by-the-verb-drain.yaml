name: ab8d57b0 does not find a takeover by the verb drain
about: It knows no groups of verbs.

seed: 123000332
bolts: {count: 3, tier1: 5s, tier2: 1m, checkin: 10s, each: {b1: {release: ab8d57b0}, b2: {release: ab8d57b0}, b3: {release: ab8d57b0}}}
settle: 2m50s
steps:
  - {at: 100ms, do: found, on: b1}
  - {at: 1s, do: admit, bolts: [b2, b3], by: b1}
  - {at: 1m47s706ms, do: takeover, on: b3, bolt: b1}
  - {at: 4m32s972ms, do: read-journal, on: b1, verb: drain, limit: 40, pages: 12, id: asked}
  - {at: 5m40s, do: return, on: b1, bolt: b1}
  - {at: 5m45s, do: repair, activate: true}
  - {at: 6m, do: repair, activate: true}
  - {at: 6m15s, do: repair, activate: true}
expect:
  - {finally: {answer: asked, is: [journal-entries]}}

name: a leaver whose admission was undone
about: A bolt leaves while a cut that undoes its admission is on its way to it. A new one would make its leaving count again, so it is refused before an invite is spent.
bolts: {count: 6, tier1: 5s}
allow_refusals: true
steps:
  - {at: 100ms, do: found, on: b1}
  - {at: 1s, do: admit, bolts: [b2, b3, b4], by: b1}
  - {at: 25s, do: mark, bolt: b1, as: before}
  - {at: 40s, do: admit, bolts: b5, by: b1}
  - {at: 70s, do: invite, on: b5, as: last}
  - {at: 78s, fault: delay, by: 1s, from: [b4], to: [b5], until: 90s}
  - {at: 78s, fault: delay, by: 1s, from: [b5], until: 90s}
  - {at: 80s, do: remove, on: b4, bolt: b1, cut: before, recovery: true}
  - {at: 82s500ms, do: leave, bolt: b5}
  - {at: 84s, do: join, bolt: b6, with: last, via: b4}
  - {at: 120s, do: invite, on: b2, as: again, for: b5}
  - {at: 121s, id: again, do: join, bolt: b5, with: again}
expect:
  - {at: 119s, expect: {bolt: b5, is: orphaned}}
  - {finally: {answer: again, is: [ALREADY_MEMBER]}}
  - {finally: {on: b2, invite: again, is: open}}

name: a successor undoes the admission of a bolt that is off
about: The cut takes out its sponsor. The refusal of its admission comes with the LEAVE that names the remover.
rules: [GS-102]
bolts: {count: 5}
steps:
  - {at: 100ms, do: found, on: b1}
  - {at: 1s, do: admit, bolts: [b2, b3], by: b1}
  - {at: 15s, do: invite, on: b3, as: unused}
  - {at: 20s, do: mark, bolt: b3, as: before}
  - {at: 21s, do: admit, bolts: b4, by: b3}
  - {at: 40s, fault: power-cut, bolt: b4, until: 2m}
  - {at: 50s, do: leave, bolt: b1, successor: b5}
  - {at: 60s, do: admit, bolts: b5, by: b2}
  - {at: 70s, fault: stop, bolt: b1}
  - {at: 80s, do: remove, on: b5, bolt: b3, cut: before}
expect:
  - {finally: {bolt: b4, is: orphaned}}

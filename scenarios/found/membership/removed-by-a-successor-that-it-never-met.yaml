name: a bolt is removed by a successor that it never met
about: The refusal shows it the LEAVE that names its remover. It confirms no publish, also after a restart without any peer.
catches: removal-is-shown-without-grounds
rules: [GS-102, GS-104]
seed: 1
bolts: {count: 4}
steps:
  - {at: 100ms, do: found, on: b1}
  - {at: 1s, do: admit, bolts: [b2, b3], by: b1}
  - {at: 30s, fault: crash, bolt: b3, until: 90s}
  - {at: 40s, do: leave, bolt: b1, successor: b4}
  - {at: 50s, do: admit, bolts: b4, by: b2}
  - {at: 60s, id: out, do: remove, on: b4, bolt: b3}
  - {at: 61s, fault: stop, bolt: b1}
  - {at: 100s, id: first, do: publish, on: b3, says: one}
  - {at: 110s, fault: isolate, bolts: [b3], until: 160s}
  - {at: 120s, fault: power-cut, bolt: b3, until: 125s}
  - {at: 140s, id: second, do: publish, on: b3, says: two}
expect:
  - {at: 135s, expect: {bolt: b3, is: removed}}
  - {finally: {answer: first, is: [NOT_A_MEMBER]}}
  - {finally: {answer: second, is: [NOT_A_MEMBER]}}
  - {finally: {bolt: b3, is: removed}}

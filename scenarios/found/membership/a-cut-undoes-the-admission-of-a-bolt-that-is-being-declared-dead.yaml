name: a cut undoes the admission of a bolt that is being declared dead
about: The bolt is on no member list by the time its takeover is to be written, so the order is refused.

network: {latency: 20ms..30ms}
bolts: {count: 4, tier1: 5s}
steps:
  - {at: 100ms, do: found, on: b1}
  - {at: 1s, do: admit, bolts: [b2, b3], by: b1}
  - {at: 15s, do: invite, on: b2, as: first}
  - {at: 20s, do: mark, bolt: b2, as: before}
  - {at: 30s, do: admit, bolts: b4, by: b2}
  - {at: 50s, fault: power-cut, bolt: b4}
  - {at: 2m, do: takeover, on: b1, bolt: b4, id: late}
  - {at: 2m, do: remove, on: b1, bolt: b2, cut: before, recovery: true}
expect:
  - finally: {answer: late, is: [BOLT_UNKNOWN]}

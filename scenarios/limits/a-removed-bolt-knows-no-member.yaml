name: a removed bolt knows no member any more
about: Every bolt that it knows was replaced while it was off, so nobody tells it of its removal.
bolts: {count: 5}
steps:
  - {at: 100ms, do: found, on: b1}
  - {at: 1s, do: admit, bolts: [b2, b3], by: b1}
  - {at: 30s, fault: crash, bolt: b3, until: 2m}
  - {at: 40s, do: leave, bolt: b1, successor: b4}
  - {at: 50s, do: admit, bolts: b4, by: b2}
  - {at: 60s, do: leave, bolt: b2, successor: b5}
  - {at: 70s, do: admit, bolts: b5, by: b4}
  - {at: 80s, do: remove, on: b4, bolt: b3}
  - {at: 90s, fault: stop, bolt: b1}
  - {at: 90s, fault: stop, bolt: b2}
expect:
  - {finally: {bolt: b3, is: member}}

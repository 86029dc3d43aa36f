name: a suspended server gets another version
about: It is not restarted, so it goes on running the version before, and every bolt shows that one.
bolts: {count: 2, tier1: 5s, checkin: 10s}
settle: 3m
steps:
  - {at: 0s, do: found, on: b1}
  - {at: 1s, do: admit, bolts: b2, by: b1}
  - {at: 20s, fault: pause, bolt: b2, until: 50s}
  - {at: 21s, do: install-servers, bolts: [b1, b2], version: 0.9.1}
expect:
  - {at: 45s, expect: {on: b1, sees: b2, marked: [link down]}}
  - {finally: {that: everyone sees everyone fresh}}

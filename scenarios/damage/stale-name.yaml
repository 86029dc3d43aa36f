name: a name leads to a server that has joined nothing, and then to no bolt
about: The agents take nothing from whoever answers there, and are back when the name is right again.
settle: 2m
bolts: {count: 4, tier1: 5s, checkin: 10s}
steps:
  - {at: 0s, do: found, on: b1}
  - {at: 1s, do: admit, bolts: [b2, b3], by: b1}
  - {at: 8s, do: enroll, on: b2, envoys: 2, hostname: "web{n}.b2.example.com"}
  - {at: 25s, fault: misdirect, bolt: b2, to: b4, until: 90s}
  - {at: 30s, do: publish, on: b1, says: one}
  - {at: 90s, fault: misdirect, bolt: b2, until: 150s}
expect:
  - {at: 140s, expect: {envoy: web1.b2.example.com, applied: none}}
  - {finally: {envoy: web1.b2.example.com, applied: one}}
  - {always: {bolt: b4, is: unadmitted}}

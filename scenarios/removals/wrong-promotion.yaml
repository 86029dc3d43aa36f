name: a machine that was taken out comes back by a wrong promotion
about: >-
  The primary takes a machine out while it is cut off from its standby, and stays alive. The standby is promoted and
  adopts that machine. Once the two are linked again the removal has to hold.
rules: [PL-19, PL-102]
bolts:
  count: 2
  tier1: 2s
  checkin: 5s
  each:
    b1: {patterns: "*.example.com", peers: {standby: b2}}
    b2: {patterns: []}
steps:
  - {at: 1s, do: found, on: b1}
  - {at: 2s, do: admit, bolts: b2, by: b1}
  - {at: 5s, do: enroll, on: b1, beside: b2, envoys: 2, hostname: "web{n}.example.com"}
  - {at: 20s, fault: partition, groups: [[b1], [b2]], until: 65s}
  - {at: 22s, do: take-out, on: b1, envoy: web1.example.com, id: out}
  - {at: 35s, do: promote, on: b2, id: promotion}
  - {at: 90s, do: return, on: b2, bolt: b1}
  - {at: 95s, do: rebalance, on: b2}
settle: 60s
expect:
  - {finally: {answer: out, is: [taken-out]}}
  - {finally: {answer: promotion, is: [promoted]}}
  - {finally: {envoy: web2.example.com, served_by: b1}}
  - {finally: {envoy: web1.example.com, served_by: nobody}}

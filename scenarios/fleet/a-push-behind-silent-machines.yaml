name: a push behind silent machines
about: >-
  A site with 2,100 machines is cut off while their connections seem open, so each page of a push waits for them. The
  machines of the office come last and still run, and the bolt that relays the push waits for the answer.
rules: [CV-13]
bolts: {count: 2, tier1: 5s, checkin: 10m}
steps:
  - {at: 0s, do: found, on: b1}
  - {at: 1s, do: admit, bolts: b2, by: b1}
  - {at: 5s, do: publish, on: b1, says: first}
  - {at: 10s, do: enroll, on: b2, envoys: 2100, site: shop, hostname: "till{n}.b2.example.com"}
  - {at: 60s, do: enroll, on: b2, envoys: 3, site: office, hostname: "web{n}.b2.example.com"}
  - {at: 100s, fault: isolate, bolts: shop, until: 140s}
  - {at: 101s, do: push, on: b1, bolt: b2, id: all}
expect:
  - {at: 130s, expect: {envoy: web1.b2.example.com, runs: 2}}
  - {at: 130s, expect: {envoy: web2.b2.example.com, runs: 2}}
  - {at: 130s, expect: {envoy: web3.b2.example.com, runs: 2}}
  - finally: {answer: all, is: [pushed]}
settle: 30s

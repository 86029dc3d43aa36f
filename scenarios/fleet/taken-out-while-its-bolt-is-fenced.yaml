name: taken out while its bolt is fenced
about: A fenced bolt comes back and still tells of an envoy that was taken out meanwhile. No answer lists it, wherever its parts come from.
seed: 52000449
bolts: {count: 5, tier1: 5s, tier2: 1m, checkin: 10s}
steps:
  - {at: 0s, do: found, on: b1}
  - {at: 2s, do: admit, bolts: [b2, b3, b4, b5], by: b1}
  - {at: 30s, do: enroll, on: b1, envoys: 3, hostname: "web{n}.b1.example.com"}
  - {at: 4m3s375ms, fault: power-cut, bolt: b1, until: 5m9s831ms}
  - {at: 4m48s981ms, do: takeover, on: b2, bolt: b1}
  - {at: 5m8s384ms, do: take-out, on: b3, envoy: web3.b1.example.com}
  - {at: 5m15s384ms, do: compare-answers, on: b5, source: local}
  - {at: 6m58s, do: return, on: b2, bolt: b1}

name: a paused bolt takes an offer after its machine has gone elsewhere
about: The record that it keeps of the offer is no use of the machine's token.
catches: an-offer-counts-as-a-use
seed: 232
bolts: {count: 4, tier1: 5s, tier2: 1m, checkin: 10s}
settle: 2m
steps:
  - {at: 100ms, do: found, on: b1}
  - {at: 1s, do: admit, bolts: [b2, b3, b4], by: b1}
  - {at: 12s, do: make-token, on: b2, as: group, hostnames: "web-{id}.group.b1.example.com", uses: 100}
  - {at: 14s, do: enroll-with, enrollment_token: group, envoys: 2, hostname: "{id}"}
  - {at: 1m, do: drain, on: b3, bolt: b1}
  - {at: 1m13ms, fault: pause, bolt: b4, until: 1m43s}

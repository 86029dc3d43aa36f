name: a witness loses a reply
about: A witness whose question for new entries gets lost has to ask again, or nobody vouches for the newest order.
seed: 22
bolts: {count: 2, tier1: 5s, tier2: 1m, checkin: 10s}
steps:
  - {at: 0s, do: found, on: b1}
  - {at: 2s, do: admit, bolts: [b2], by: b1}
  - {at: 31s, do: enroll, on: b2, envoys: 2, hostname: "web{n}.b2.example.com"}
  - {at: 1m39s, fault: loss, share: 38%, until: 1m56s189ms}
  - {at: 1m45s, do: take-out, on: b1, envoy: web1.b2.example.com}

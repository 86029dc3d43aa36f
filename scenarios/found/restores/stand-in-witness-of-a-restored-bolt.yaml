name: a stand-in witness of a restored bolt
about: A bolt stands in as a witness while another is down. It has to notice a later restore, or `audit verify --since` never passes over that.
seed: 1
bolts: {count: 5, tier1: 5s, tier2: 1m, checkin: 10s}
settle: 3m
steps:
  - {at: 100ms, do: found, on: b1}
  - {at: 1s, do: admit, bolts: [b2, b3, b4, b5], by: b1}
  - {at: 30s, fault: keep-image, bolt: b1, as: early}
  - {at: 35s, fault: crash, bolt: b2, until: 50s}
  - {at: 45s, do: sign-in, on: b1, role: owner, times: 3}
  - {at: 1m, fault: old-image, bolt: b1, image: early}

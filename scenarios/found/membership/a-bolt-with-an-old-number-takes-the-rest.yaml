name: a bolt with an old number takes the rest
about: A bolt that can take the rest knows it, whatever version it reports. Only the versions of the others bar the claim.
seed: 100100038
bolts: {count: 1, tier1: 5s, tier2: 1m, checkin: 10s, also: [b4]}
settle: 2m50s
steps:
  - {at: 100ms, do: found, on: b1}
  - {at: 1s, do: admit, bolts: [b4], by: b1}
  - {at: 1m8s849ms, do: install-servers, bolts: [b4], version: 0.2.0+20260101000000}
  - {at: 1m11s728ms, do: claim, bolt: b4, patterns: ["*.b4.example.com"], take_rest: true, dry_run: first}
expect:
  - {at: 19s, expect: {noted: joined}}

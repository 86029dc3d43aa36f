name: a bolt in other hands forges policies
about: Two of four authors have to sign. A bolt offers a machine one policy after another that lacks their signatures in some way, and the machine takes none.
rules: [AU-2, AU-4, AU-7, AU-8, AU-9]
bolts: {count: 1, tier1: 5s, checkin: 4s}
settle: 2m
steps:
  - {at: 0s, do: found, on: b1}
  - {at: 1s, do: enroll, on: b1, hostname: web1.b1.example.com}
  - {at: 2s, do: publish, on: b1, says: signed}
  - {at: 3s, id: first, do: set-authors, on: b1, keys: [anna, anna-2, bob, carol, dan], need: 2}
  - {at: 15s, do: forge-policy, envoys: "*", offer: unsigned}
  - {at: 21s, do: forge-policy, envoys: "*", offer: one-short}
  - {at: 27s, do: forge-policy, envoys: "*", offer: stranger}
  - {at: 33s, do: forge-policy, envoys: "*", offer: twice}
  - {at: 39s, do: forge-policy, envoys: "*", offer: untouched}
  - {at: 45s, do: forge-policy, envoys: "*", offer: older}
  - {at: 51s, do: forge-policy, envoys: "*", offer: other-machine}
  - {at: 57s, do: forge-policy, envoys: "*", offer: other-catalog}
  - {at: 63s, do: forge-policy, envoys: "*", offer: other-signatures}
  - {at: 69s, do: forge-policy, envoys: "*", offer: dry-run}
  - {at: 75s, do: forge-policy, envoys: "*", offer: other-fleet}
  - {at: 81s, do: forge-policy, envoys: "*", offer: own-list}
  - {at: 87s, do: forge-policy, envoys: "*", offer: list-one-short}
  - {at: 93s, do: forge-policy, envoys: "*", offer: off}
expect:
  - {finally: {answer: first, is: [published]}}

name: adopted, and seen only after the return
about: >-
  An agent is sent to the standby of its dead bolt, and is cut off before it gets there. It arrives after that bolt has
  returned and asked who has gone. For a while both count it; then the old one hears of it.
rules: [PL-18]
seed: 73000823
bolts: {count: 3, tier1: 5s, tier2: 1m, checkin: 10s, each: {b1: {peers: {standby: b2, sync: one}}}}
settle: 90s
steps:
  - {at: 100ms, do: found, on: b1}
  - {at: 500ms, do: invite, on: b1, as: for-b2}
  - {at: 1s, do: join, bolt: b2, with: for-b2}
  - {at: 2s, do: admit, bolts: b3, by: b1}
  - {at: 4s, do: enroll, on: b1, hostname: web3.b1.example.com, beside: b3}
  - {at: 8s2ms, fault: power-cut, bolt: b1, until: 51s744ms}
  - {at: 13s661ms, do: promote, on: b2}
  - {at: 13s846ms, fault: isolate, bolts: b3, until: 48s968ms}
  - {at: 18s531ms, do: enroll, on: b2, hostname: web2.b1.example.com}
  - {at: 31s690ms, do: takeover, on: b3, bolt: b1}
  - {at: 54s762ms, do: return, on: b1, bolt: b1}
  - {at: 56s762ms, do: rebalance, on: b2}
expect:
  - {finally: {that: every envoy served}}

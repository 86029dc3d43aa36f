name: a peer that seemed behind has news
about: >-
  Both bolts write at once, and b2 writes less, so b1 puts the exchange with it off by more than an interval. Then b2 gets
  a row of b3, which has no link to b1. The next heartbeat of b2 shows news, and brings that exchange forward.
catches: news-waits-for-a-postponed-exchange
bolts: {count: 3, tier1: 60s}
network: {latency: 20ms..30ms}
settle: 2m
steps:
  - {at: 100ms, do: found, on: b1}
  - {at: 1s, do: admit, bolts: all, by: b1}
  - {at: 150s, fault: stream-cut, from: b1, to: b3, until: 215s}
  - {at: 199s, fault: delay, from: b1, to: b2, by: 2s, until: 201s}
  - {at: 200s, do: claim, bolt: b1, patterns: [one.example.org]}
  - {at: 200s, do: claim, bolt: b2, patterns: [three.example.org]}
  - {at: 200010ms, do: claim, bolt: b1, patterns: [two.example.org]}
  - {at: 205s, do: claim, bolt: b3, patterns: [news.example.org]}
  - {at: 206s, do: claim, bolt: b2, patterns: [four.example.org]}
expect:
  - {at: 209s, expect: {on: b1, owner_of: news.example.org, is: b3}}

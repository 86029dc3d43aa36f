name: a peer that seemed behind writes a claim
about: >-
  Both bolts write at once, and b2 writes less, so b1 puts the exchange with it off by more than an interval. The next
  heartbeat of b2 shows news, and brings that exchange forward. Heartbeats fit through the network, and rows do not.
catches: news-waits-for-a-postponed-exchange
bolts: {count: 2, tier1: 60s}
network: {latency: 20ms..30ms}
settle: 2m
steps:
  - {at: 100ms, do: found, on: b1}
  - {at: 1s, do: admit, bolts: b2, by: b1}
  - {at: 199s, fault: mtu, bytes: 235, until: 210s}
  - {at: 200s, do: claim, bolt: b1, patterns: [one.of-the-two-that-write.example.org]}
  - {at: 200s, do: claim, bolt: b2, patterns: [three.of-the-two-that-write.example.org]}
  - {at: 200010ms, do: claim, bolt: b1, patterns: [two.of-the-two-that-write.example.org]}
  - {at: 205s, do: claim, bolt: b2, patterns: [news.of-the-two-that-write.example.org]}
expect:
  - {at: 208s, expect: {on: b1, owner_of: news.of-the-two-that-write.example.org, is: b2}}

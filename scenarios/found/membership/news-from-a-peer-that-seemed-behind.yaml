name: a peer that seemed behind writes a pin
about: >-
  Both bolts write at once, and b2 writes less, so b1 puts the exchange with it off by more than an interval. The next
  heartbeat of b2 shows news, and brings that exchange forward.
catches: news-waits-for-a-postponed-exchange
bolts: {count: 2, tier1: 60s}
network: {latency: 20ms..30ms}
settle: 2m
steps:
  - {at: 100ms, do: found, on: b1}
  - {at: 1s, do: admit, bolts: b2, by: b1}
  - {at: 200s, do: pin, on: b1, hostname: one.example.org, to: b1}
  - {at: 200s, do: pin, on: b1, hostname: two.example.org, to: b1}
  - {at: 200s, do: pin, on: b2, hostname: three.example.org, to: b2}
  - {at: 205s, do: pin, on: b2, hostname: news.example.org, to: b2}
expect:
  - {at: 208s, expect: {on: b1, owner_of: news.example.org, is: b2}}

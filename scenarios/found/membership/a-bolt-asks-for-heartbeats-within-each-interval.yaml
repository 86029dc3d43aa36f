name: a bolt asks for heartbeats within each interval
about: >-
  With a short stale_after, a bolt may get a heartbeat on the stream before the datagram, which then counts for nothing.
  Its peer goes on sending on the stream, and that is no needless message.
seed: 2
network: {latency: 10ms..60ms}
bolts: {count: 5, tier1: 5s, tier2: 60s, checkin: 10s, stale_after: 10s}
settle: 4m
steps:
  - {at: 100ms, do: found, on: b1}
  - {at: 1s, do: admit, bolts: [b2, b3, b4, b5], by: b1}
expect:
  - {at: 19s, expect: {noted: joined}}

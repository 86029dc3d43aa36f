name: one bolt flips bits before TLS
about: >-
  After the outage of Amazon S3 on 20 July 2008, in which gossip with one flipped bit was still readable, and spread.
  Here each message has a checksum of its own, so the receiver drops it, and logs who sent it.
settle: 2m
bolts: {count: 3, tier1: 5s, checkin: 10s}
steps:
  - {at: 0s, do: found, on: b1}
  - {at: 1s, do: admit, bolts: [b2, b3], by: b1}
  - {at: 8s, do: enroll, on: b2, envoys: 2, hostname: "web{n}.b2.example.com"}
  - {at: 15s, fault: stream-corrupt, where: memory, share: 30%, from: b2, until: 3m}
  - {at: 15s, fault: stream-corrupt, where: memory, share: 30%, to: b2, until: 3m}
  - {at: 20s, do: publish, on: b2, says: one}
  - {at: 50s, do: publish, on: b1, says: two}
  # The two may be rivals, since each can be published before the other has arrived.
  - {at: 3m30s, do: publish, on: b1, says: two}
expect:
  - {finally: {noted: message-damaged}}
  - {always: {on: b1, evidence: false}}
  - {finally: {that: no alarm anywhere}}
  - {finally: {envoy: web1.b2.example.com, applied: two}}

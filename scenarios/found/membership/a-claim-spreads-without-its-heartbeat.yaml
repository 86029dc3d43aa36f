name: a claim spreads although the heartbeat that announces it is lost
about: No bolt is asked to confirm a claim. It goes on all streams, also to bolts that hear the multicast of its author.
rules: [GS-120]
catches: row-waits-for-a-heartbeat
bolts: {count: 5}
settle: 1m
steps:
  - {at: 0s, do: found, on: b1}
  - {at: 1s, do: admit, bolts: all, by: b1}
  - {at: 59s, fault: loss, share: 100%, only: multicast, until: 63s}
  - {at: 60s, do: claim, bolt: b1, patterns: [db.example.org]}
expect:
  - {at: 61s, expect: {on: b5, owner_of: db.example.org, is: b1}}

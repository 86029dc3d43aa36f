name: a pin spreads although the heartbeat that announces it is lost
about: >-
  A pin is never multicast. It goes on all streams, also to bolts that hear the multicast of its author, and that are not
  asked to confirm it.
rules: [GS-120]
catches: pin-waits-for-a-heartbeat
bolts: {count: 5}
settle: 1m
steps:
  - {at: 0s, do: found, on: b1}
  - {at: 1s, do: admit, bolts: all, by: b1}
  - {at: 59s, fault: loss, share: 100%, only: multicast, until: 63s}
  - {at: 60s, do: pin, on: b1, hostname: db.example.org, to: b2}
expect:
  - {at: 61s, expect: {on: b5, owner_of: db.example.org, is: b2}}

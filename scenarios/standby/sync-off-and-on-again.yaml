name: sync is turned off and on again before a start
about: >-
  A primary from a backup waits for its standby. The operator turns sync off, and on again before it has started. So it
  goes on waiting, and takes back what it had acknowledged.
rules: [SB-7]
settle: 90s
bolts: {count: 2, tier1: 5s, each: {b1: {peers: {standby: b2, sync: one}}}}
steps:
  - {at: 1s, do: found, on: b1}
  - {at: 2s, do: admit, bolts: b2, by: b1}
  - {at: 10s, fault: keep-image, bolt: b1, as: backup}
  - {at: 11s, do: publish, on: b1, says: first}
  - {at: 20s, fault: crash, bolt: b2, until: 40s}
  - {at: 20s, fault: old-image, bolt: b1, image: backup}
  - {at: 21s, do: set-sync, bolt: b1, sync: none}
  - {at: 22s, do: set-sync, bolt: b1, sync: one}
expect:
  - {finally: {on: b2, copy_of: b1, is: current}}

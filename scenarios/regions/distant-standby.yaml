name: a distant standby has the files already
about: >-
  The standby is a round trip of 200 ms away, and with sync one each publish waits for it. The second version changes one
  line of text and none of its 150 source files, so it costs a few round trips.
bolts:
  count: 2
  tier1: 5s
  checkin: 10s
  each:
    b1: {segment: europe, peers: {standby: b2, sync: one}}
    b2: {segment: asia}
network: {between: 100ms, bandwidth: 20Mbit/s}
steps:
  - {at: 0s, do: found, on: b1}
  - {at: 1s, do: admit, bolts: b2, by: b1}
  - {at: 20s, do: publish, on: b1, says: first, files: {count: 150, size: 2KiB}, id: first}
  - {at: 150s, do: publish, on: b1, says: second, files: {count: 150, size: 2KiB}, id: second}
expect:
  - {at: 40s, expect: {answer: first, is: [published]}}
  - {at: 153s, expect: {answer: second, is: [published]}}
  - {finally: {on: b2, gives: second}}
settle: 1m

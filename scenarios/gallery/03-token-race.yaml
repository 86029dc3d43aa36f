name: a token race
about: >-
  Two servers present one invite at the same moment,
  and the bolt that made it crashes just as it has
  stored the winner. Watch it come back, let that one
  in and refuse the other; another seed may have
  another winner.
bolts: {count: 3, also: [ash, elm], tier1: 5s}
network: {latency: 5ms..80ms}
steps:
  - {at: 0s, do: found, on: b1}
  - {at: 1s, do: admit, bolts: [b2, b3], by: b1}
  - {at: 10s, do: invite, on: b1, as: ticket}
  # The admission reaches the disk of b1, and nobody hears of it.
  - {at: 15s, fault: crash-at-write, bolt: b1, row: admit,
     moment: after-sync, until: 28s}
  # b2 and b3 both have to ask b1, which alone can spend its invite.
  - {at: 16s, id: one, do: join, bolt: ash, with: ticket, via: b2, retry: 5s}
  - {at: 16s, id: two, do: join, bolt: elm, with: ticket, via: b3, retry: 5s}
expect:
  - {always: {token: ticket, admits: at most one}, despite_faults: true}
  - {at: 20s, expect: {answer: one, is: [TOKEN_UNCERTAIN, TOKEN_UNVERIFIABLE]}}
  - {at: 20s, expect: {answer: two, is: [TOKEN_UNCERTAIN, TOKEN_UNVERIFIABLE]}}
  - {finally: {token: ticket, admits: one}}
  - {finally: {answer: one, is: [joined, TOKEN_SPENT]}}
  - {finally: {answer: two, is: [joined, TOKEN_SPENT]}}
settle: 35s

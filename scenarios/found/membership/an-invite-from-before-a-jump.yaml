name: an invite is made by a bolt that has yet to find that it was restored
about: The other bolts take its new incarnation for a restart, and show the invite as void. So it must admit nobody.
seed: 1
bolts: {count: 3, tier1: 5s}
steps:
  - {at: 100ms, do: found, on: b1}
  - {at: 1s, do: admit, bolts: b2, by: b1}
  - {at: 10s, fault: keep-image, bolt: b2, as: old}
  - {at: 15s, fault: crash-loop, bolt: b2, every: 2s, until: 35s}
  - {at: 50s, fault: isolate, bolts: b2, until: 60s}
  - {at: 51s, fault: old-image, bolt: b2, image: old}
  - {at: 52s, do: invite, on: b2, as: early}
  - {at: 90s, do: list-invites, on: b1}
  - {at: 91s, id: late, do: join, bolt: b3, with: early}
expect:
  - {finally: {answer: late, is: [TOKEN_VOID]}}

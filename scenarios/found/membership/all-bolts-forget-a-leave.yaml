name: all bolts forget a leave
about: The only bolt that knows of a leave is restored, and lists the bolt that has left as a silent member.
bolts: {count: 2, tier1: 5s, multicast: false}
settle: 1m
steps:
  - {at: 0s, do: found, on: b1}
  - {at: 1s, do: admit, bolts: b2, by: b1}
  - {at: 20s, fault: keep-image, bolt: b1, as: before}
  - {at: 30s, do: leave, bolt: b2}
  # While b2 runs, it offers its LEAVE on every new stream. With new addresses on both sides, no stream opens.
  - {at: 40s, fault: move, bolts: [b1, b2]}
  - {at: 50s, fault: old-image, bolt: b1, image: before}

name: a bolt is paused while it dials
about: A paused process completes no handshake, so its peer must not show a link to it.
network: {latency: 200ms..200ms}
bolts: {count: 2, tier1: 5s, tier2: 1m, checkin: 10s, multicast: false}
steps:
  - {at: 0s, do: found, on: b1}
  - {at: 1s, do: admit, bolts: [b2], by: b1}
  - {at: 30s, fault: crash, bolt: b1, until: 40s}
  - {at: 40s300ms, fault: pause, bolt: b1, until: 100s}

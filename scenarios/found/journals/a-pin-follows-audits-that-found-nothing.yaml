name: a pin follows audits that found nothing
about: An audit of a peer whose last heartbeat is out of date is no failure, and does not put off the next exchange.
seed: 125004393
bolts: {count: 3, tier1: 30s, tier2: 1m, checkin: 10s, each: {b2: {tier2: 7s, multicast: false}}}
settle: 6m10s
allow_refusals: true
steps:
  - {at: 100ms, do: found, on: b1}
  - {at: 1s, do: admit, bolts: [b2, b3], by: b1}
  - {at: 36s, do: publish-crates, on: b2, says: ports, lines: [{match: web3.b1.example.com, port: 8001, crates: [web]}, {match: web5.b2.example.com, port: 8001, crates: [web]}, {match: web1.b1.example.com, port: 8001, crates: [web]}, {match: "*", port: 8001, crates: [web]}], edition: 1}
  - {at: 1m33ms, do: pin, on: b3, hostname: web6.b2.example.com, to: b1}
  - {at: 3m26s, do: repair, activate: false}
  - {at: 3m41s, do: repair, activate: false}
  - {at: 3m56s, do: repair, activate: false}

name: a heartbeat is replayed in another segment
about: For three intervals the bolts there believe that they hear its author by multicast, so a new row comes late.
seed: 51712
bolts: {count: 6, tier1: 30s, tier2: 10s, checkin: 10s, each: {b1: {segment: far}, b3: {segment: far}, b5: {segment: far}}}
settle: 4m
allow_refusals: true
steps:
  - {at: 100ms, do: found, on: b1}
  - {at: 1s, do: admit, bolts: [b2, b3, b4], by: b1}
  - {at: 22s473ms, fault: capture, bolt: b4}
  - {at: 1m5s432ms, fault: replay, bolt: b4, to: [b1, b2, b3, b4]}
  - {at: 1m29s820ms, do: admit, bolts: b6, by: b1}
  - {at: 1m35s91ms, do: invite, on: b4, as: at-95091-347, ttl: 1m}
  - {at: 1m41s552ms, do: revoke, on: b4, invite: at-95091-347}
  - {at: 1m42s308ms, do: join, bolt: b5, with: at-95091-347, via: b6, retry: 5s}
  - {at: 1m47s660ms, do: list-invites, on: b2}

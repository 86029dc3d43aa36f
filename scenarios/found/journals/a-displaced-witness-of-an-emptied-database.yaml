name: a displaced witness of an emptied database
about: A former witness of b2 is never told of its new journal. audit verify --since still has to pass over that break.
seed: 99201744
bolts: {count: 6, tier1: 5s, tier2: 1m, checkin: 10s, each: {}}
settle: 2m50s
allow_refusals: true
steps:
  - {at: 100ms, do: found, on: b1}
  - {at: 1s, do: admit, bolts: [b2, b3], by: b1}
  - {at: 1m3s227ms, do: invite, on: b1, as: at-63227-443, ttl: 1m, for: b6, dry_run: first}
  - {at: 1m28s785ms, do: join, bolt: b6, with: at-63227-443, via: b1, retry: 5s}
  - {at: 2m54s290ms, fault: lose-disk, bolt: b2, until: 2m57s}
  - {at: 2m56s615ms, do: invite, on: b1, as: at-176615-472, ttl: 1m}
  - {at: 2m57s5ms, do: list-invites, on: b1, invite: at-176615-472, digits: 64, dry_run: first}
  - {at: 2m58s464ms, do: join, bolt: b6, with: at-176615-472, via: b2, retry: 5s}
  - {at: 2m58s795ms, do: join, bolt: b6, with: at-176615-472, via: b2, retry: 5s}
  - {at: 2m58s825ms, do: repair}
  - {at: 2m58s917ms, do: join, bolt: b4, with: at-176615-472, via: b2, retry: 5s}
  - {at: 3m32s, do: repair, activate: false}
  - {at: 3m47s, do: repair, activate: false}
  - {at: 4m2s, do: repair, activate: false}

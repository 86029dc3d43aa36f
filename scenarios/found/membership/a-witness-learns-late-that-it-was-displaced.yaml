name: a witness learns late that it was displaced
about: b1 is off while b3 is restored and others join. It is no witness of b3 any more, and has to date the break itself.
seed: 99201623
bolts: {count: 6, tier1: 5s, tier2: 1m, checkin: 10s, each: {}}
settle: 2m50s
allow_refusals: true
steps:
  - {at: 100ms, do: found, on: b1}
  - {at: 1s, do: admit, bolts: [b2, b3], by: b1}
  - {at: 1m4s615ms, do: invite, on: b1, as: at-64615-188, ttl: 1m}
  - {at: 1m11s449ms, fault: keep-image, bolt: b3, as: backup-b3-122421}
  - {at: 1m12s812ms, do: join, bolt: b5, with: at-64615-188, via: b3, retry: 5s}
  - {at: 1m44s695ms, do: invite, on: b3, as: at-104695-942, ttl: 1m}
  - {at: 1m56s853ms, do: invite, on: b2, as: at-116853-728, ttl: 1m}
  - {at: 1m58s936ms, fault: crash, bolt: b1, until: 2m11s173ms}
  - {at: 2m2s421ms, fault: old-image, bolt: b3, image: backup-b3-122421}
  - {at: 2m3s566ms, do: invite, on: b2, as: at-123566-669, ttl: 1m}
  - {at: 2m5s354ms, do: join, bolt: b4, with: at-123566-669, via: b2, retry: 5s}
  - {at: 2m6s432ms, do: join, bolt: b6, with: at-116853-728, via: b3, retry: 5s}
  - {at: 2m12s1ms, do: join, bolt: b6, with: at-116853-728, via: b3, retry: 5s}
  - {at: 2m12s3ms, do: join, bolt: b6, with: at-116853-728, via: b2, retry: 5s}
  - {at: 2m12s5ms, do: join, bolt: b4, with: at-104695-942, via: b2, retry: 5s}
  - {at: 2m13s245ms, do: revoke, on: b2, invite: at-116853-728}
  - {at: 2m13s859ms, do: join, bolt: b4, with: at-123566-669, via: b2, retry: 5s}
  - {at: 2m14s715ms, do: list-invites, on: b3}
  - {at: 2m17s, do: list-invites, on: b1, invite: at-104695-942, digits: 12}
  - {at: 2m17s3ms, do: list-invites, on: b2, invite: at-123566-669, digits: 12}
  - {at: 2m47s, do: repair, activate: false}
  - {at: 3m2s, do: repair, activate: false}
  - {at: 3m17s, do: repair, activate: false}

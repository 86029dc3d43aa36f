name: two releases disagree about an inherited pin
about: A bolt leaves with a successor and is then removed. Only the earlier release loses its pins.
seed: 110000077
bolts: {count: 4, tier1: 5s, tier2: 1m, checkin: 10s, each: {b1: {release: ab8d57b0, standalone: false, peers: {standby: b2, sync: none, journal: 2KiB}}, b4: {release: ab8d57b0}, b2: {standalone: false}}}
settle: 2m50s
steps:
  - {at: 100ms, do: found, on: b1}
  - {at: 1s, do: admit, bolts: [b2, b3], by: b1}
  - {at: 1m52s981ms, do: invite, on: b3, as: queued-112981, dry_run: first}
  - {at: 1m53s981ms, do: pin, on: b3, hostname: queued-112981.example.com, to: b3}
  - {at: 2m1s907ms, do: leave, bolt: b3, successor: b4}
  - {at: 2m47s, do: admit, bolts: b4, by: b2}
  - {at: 3m7s, do: remove, on: b2, bolt: b3, recovery: true, dry_run: first}
  - {at: 3m12s, do: repair, activate: false}
  - {at: 3m27s, do: repair, activate: false}
  - {at: 3m42s, do: repair, activate: false}
expect:
  - {finally: {on: b2, owner_of: queued-112981.example.com, is: b3}}
  - {finally: {on: b1, owner_of: queued-112981.example.com, is: nobody}}

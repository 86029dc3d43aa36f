name: an earlier bolt hears no multicast after a clone
about: >-
  It holds on to the clone's last heartbeat, and ignores those of the original.
seed: 147005039
bolts: {count: 2, tier1: 5s, tier2: 1m, checkin: 10s, each: {b1: {tier1: 12s, release: ab8d57b0, standalone: true}, b2: {release: ab8d57b0}}}
settle: 3m46s
steps:
  - {at: 1m3s160ms, fault: clock-jump, bolt: b1, by: -1d}
  - {at: 1m51s797ms, do: grow, bolt: b1}
  - {at: 1m52s297ms, do: found, on: b1}
  - {at: 1m53s297ms, do: admit, bolts: b2, by: b1}
  - {at: 3m14s, fault: clone, bolt: b1, as: twin}
  - {at: 3m16s, do: invite, on: b1, as: in-trouble, dry_run: first}
  - {at: 4m10s707ms, do: show-bolt, on: b1, bolt: b1}
  - {at: 4m31s391ms, do: verify, on: b1}
  - {at: 4m57s377ms, do: verify, on: b1}
  - {at: 5m14s999ms, do: doctor, on: b1}
  - {at: 5m15s, fault: power-cut, bolt: twin}
  - {at: 5m20s, do: repair, activate: false}
  - {at: 5m35s, do: repair, activate: false}
  - {at: 5m50s, do: repair, activate: false}
expect:
  - {finally: {that: everyone sees everyone fresh}}

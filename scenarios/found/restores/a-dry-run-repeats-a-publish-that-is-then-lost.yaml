name: a dry run repeats a publish that is then lost
about: The dry run names the row of the unconfirmed publish and waits for no other bolt, so it confirms nothing.
bolts: {count: 2, tier1: 5s, checkin: 10s}
settle: 3m
steps:
  - {at: 0s, do: found, on: b1}
  - {at: 1s, do: admit, bolts: [b2], by: b1}
  - {at: 30s, do: backup, bolt: b2, as: nightly}
  - {at: 60s, fault: disk-read-only, bolt: b1, until: 2m}
  - {at: 75s, do: publish, on: b2, says: lost, id: first}
  - {at: 77s, do: publish, on: b2, says: lost, dry_run: true, id: again}
  - {at: 86s, do: restore, bolt: b2, backup: nightly, keep_config: true, data_lost: false}
expect:
  - {finally: {answer: first, is: [published], confirmed: false}}
  - {finally: {answer: again, is: [published]}}

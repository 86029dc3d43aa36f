name: a region is cut off during a rollout
about: Asia is cut off for an hour, ten minutes after a staged publish. The rollout waits for its bolt, and finishes without an operator once the line is back.
extends: fleet.yaml
steps:
  - {at: 10m, do: publish, on: b1, says: new, staged: true}
  - {at: 20m, fault: partition, groups: [[b1, b2, b3, b4], [b5]], until: 80m}
expect:
  - {never: {on: b1, rollout: halted}}
  - {finally: {on: b5, rollout: finished}}
settle: 2h

name: a bolt dies without a standby
about: b3 loses power. An operator declares it dead as soon as that is allowed, which is when it is stale. Compare it with standby.yaml.
extends: fleet.yaml
steps:
  - {at: 20m, fault: power-cut, bolt: b3}
  - {at: 20m10s, id: operator, when: {on: b4, sees: b3, marked: [stale]}, do: takeover, on: b4, bolt: b3}
expect:
  - {finally: {agents_waiting: 0}}
settle: 20m

name: a bolt dies with a standby
about: b3 loses power. Ten seconds later, an operator promotes its standby b4. Compare it with no-standby.yaml.
extends: fleet.yaml
bolts: {each: {b3: {peers: {standby: b4}}}}
steps:
  - {at: 20m, fault: power-cut, bolt: b3}
  - {at: 20m10s, id: operator, do: promote, on: b4}
expect:
  - {finally: {agents_waiting: 0}}
settle: 20m

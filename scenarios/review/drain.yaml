name: a drained bolt goes off
about: b3 is drained, and later stopped for good. Its machines that are off come back after half an hour.
extends: fleet.yaml
steps:
  - {at: 10m, do: drain, on: b1, bolt: b3}
  - {at: 40m, fault: agent-restart, envoys: "*.b3.example.com"}
  - {at: 45m, fault: stop, bolt: b3}
expect:
  - {sometimes: {on: b1, sees: b3, marked: [draining]}}
settle: 20m

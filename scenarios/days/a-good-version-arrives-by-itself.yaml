name: a good version arrives by itself
about: >-
  While a version goes out, machines reboot, go off, arrive and retire, a resource fails now and then, and a server is
  stopped for two minutes. The rollout finishes without a halt. The rates are far above those of a real fleet, so that
  one hour sees all of this; with other seeds the noise may exceed the budgets.
seed: 3
bolts: {count: 2}
settle: 40m
steps:
  - {at: 0s, do: found, on: b1}
  - {at: 2s, do: admit, bolts: b2, by: b1}
  - {at: 10s, do: publish, on: b1, says: old}
  - {at: 20s, do: enroll, on: [b1, b2], envoys: 10, hostname: "web{n}.{name}.example.com"}
  - {at: 10m, do: publish, on: b1, says: new, plan: {waves: [{canaries: 1}, rest]}}

  - {at: 10m, until: 70m, fault: machines-reboot, rate: 15%/h}
  - {at: 10m, until: 70m, fault: machines-go-off, rate: 1/h, takes: 20m..2h}
  - {at: 10m, until: 70m, fault: machines-retire, rate: 1/h, after: 5m}
  - {at: 10m, until: 70m, fault: machines-arrive, rate: 6/h, on: [b1, b2], hostname: "new{n}.{name}.example.com"}
  - {at: 10m, until: 70m, fault: resource-flakes, resource: file /etc/scenario, share: 1%}
  - {at: 35m, until: 37m, fault: stop, bolt: b2}
expect:
  - {never: {on: b1, rollout: halted}}
  - {finally: {on: b1, rollout: finished}}
  - {finally: {version: new, at_least: 20}}

name: an ordinary day across slow lines
about: >-
  Three regions are joined by narrow, distant lines that lose a little. Machines reboot, come and go, and a resource fails
  now and then. Two operators publish versions with a large file at different bolts, the second one in waves. A bolt is
  restarted while it fetches, another is drained across an ocean, and a distant standby takes over. No machine
  retires during the bake, since the loss of a canary halts a rollout.
bolts:
  count: 4
  checkin: 1m
  each:
    b1: {segment: europe, peers: {standby: b4, sync: one}}
    b2: {segment: america}
    b3: {segment: asia}
    b4: {segment: america}
network:
  between: 140ms
  bandwidth: 1Mbit/s
  lines:
    - {between: [europe, america], delay: 45ms, bandwidth: 4Mbit/s}
steps:
  - {at: 0s, do: found, on: b1}
  - {at: 1s, do: admit, bolts: [b2, b3, b4], by: b1}
  - {at: 30s, do: publish, on: b1, says: old}
  - {at: 40s, do: enroll, on: [b1, b2, b3], envoys: 4, hostname: "web{n}.{name}.example.com"}

  - {at: 1m, until: 35m, fault: loss, share: 0.5%}
  - {at: 1m, until: 35m, fault: machines-reboot, rate: 8/h, takes: 30s..90s}
  - {at: 15m, until: 30m, fault: machines-retire, rate: 5/h, after: 3m}
  - {at: 1m, until: 25m, fault: machines-arrive, rate: 10/h, on: [b1, b2, b3], hostname: "new{n}.{name}.example.com"}
  - {at: 1m, until: 35m, fault: resource-flakes, resource: file /etc/scenario, share: 0.5%}

  - {at: 2m, id: first, do: publish, on: b1, says: first, files: {size: 3MiB}}
  - {at: 130s, fault: restart, bolt: b3}
  - at: 6m
    id: second
    do: publish
    on: b3
    says: second
    files: {size: 3MiB, edition: 2}
    plan: {waves: [{canaries: 1}, rest], bake: 2m}
  - {at: 20m, id: drain, do: drain, on: b1, bolt: b3, to: b2}
  - {at: 26m, fault: crash, bolt: b1}
  - {at: 28m, id: takeover, do: promote, on: b4}
  - {at: 31m, id: third, do: publish, on: b2, says: third, files: {size: 2MiB, edition: 3}}
expect:
  - {at: 3m, expect: {answer: first, is: [published]}}
  - {at: 7m, expect: {answer: second, is: [published]}}
  - {never: {on: b2, rollout: halted}}
  - {at: 25m, expect: {on: b2, rollout: finished}}
  - {finally: {on: b3, serves: 0}}
  - {finally: {answer: takeover, is: [promoted]}}
  - {finally: {agents_waiting: 0}}
  - {finally: {version: third, at_least: 10}}
settle: 8m

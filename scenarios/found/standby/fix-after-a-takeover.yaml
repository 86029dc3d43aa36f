name: fix after a takeover
about: A bolt publishes six times while it is cut off, and dies. A fix that is published after the takeover has to stay live when that bolt is back.
seed: 59
bolts: {count: 3, tier1: 5s, tier2: 1m, checkin: 10s, each: {}}
allow_refusals: true
steps:
  - {at: 0s, do: found, on: b1}
  - {at: 2s, do: admit, bolts: [b2, b3], by: b1}
  - {at: 31s, do: enroll, on: b2, envoys: 3, hostname: "web{n}.b2.example.com"}
  - {at: 1m4s985ms, fault: partition, groups: [[b1, b2], [b3]], until: 1m43s884ms}
  - {at: 1m6s779ms, do: publish, on: b3, says: at 1m6s779ms on b3}
  - {at: 1m6s991ms, fault: crash, bolt: b2, until: 1m9s496ms}
  - {at: 1m7s91ms, do: publish, on: b3, says: at 1m7s91ms on b3}
  - {at: 1m7s191ms, do: publish, on: b3, says: at 1m7s191ms on b3}
  - {at: 1m7s291ms, do: publish, on: b3, says: at 1m7s291ms on b3}
  - {at: 1m7s391ms, do: publish, on: b3, says: at 1m7s391ms on b3}
  - {at: 1m7s491ms, do: publish, on: b3, says: at 1m7s491ms on b3}
  - {at: 1m7s791ms, do: push, on: b3, bolt: b3}
  - {at: 1m9s396ms, fault: crash, bolt: b3, until: 1m30s435ms}
  - {at: 1m28s721ms, do: takeover, on: b2, bolt: b3}
  - {at: 1m30s73ms, do: publish, on: b2, says: at 1m30s73ms on b2}
  - {at: 1m32s809ms, do: return, on: b3, bolt: b3}

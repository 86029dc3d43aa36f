name: fix at a promoted standby
about: A fix is published at a standby that was promoted after it had missed publishes. It has to stay live when the old primary starts with its longer history.
seed: 98
bolts: {count: 2, tier1: 5s, tier2: 1m, checkin: 10s, each: {b1: {standalone: true, peers: {standby: b2, sync: none, journal: 2KiB}}, b2: {standalone: true}}}
settle: 100s
steps:
  - {at: 100ms, do: found, on: b1}
  - {at: 500ms, do: invite, on: b1, as: for-b2}
  - {at: 1s, do: join, bolt: b2, with: for-b2}
  - {at: 4s, do: enroll, on: b1, hostname: web3.b1.example.com, beside: b2}
  - {at: 8s, do: publish, on: b1, says: at 8s on b1}
  - {at: 8s101ms, fault: crash, bolt: b2, until: 10s483ms}
  - {at: 8s201ms, do: publish, on: b1, says: at 8s201ms on b1}
  - {at: 8s301ms, do: publish, on: b1, says: at 8s301ms on b1}
  - {at: 8s401ms, do: publish, on: b1, says: at 8s401ms on b1}
  - {at: 8s501ms, do: publish, on: b1, says: at 8s501ms on b1}
  - {at: 8s601ms, do: publish, on: b1, says: at 8s601ms on b1}
  - {at: 8s701ms, do: publish, on: b1, says: at 8s701ms on b1}
  - {at: 8s901ms, do: push, on: b1, bolt: b1}
  - {at: 10s383ms, fault: crash, bolt: b1, until: 27s702ms}
  - {at: 16s87ms, do: promote, on: b2}
  - {at: 22s78ms, do: publish, on: b2, says: at 22s78ms on b2}
  - {at: 58s, do: return, on: b1, bolt: b1}

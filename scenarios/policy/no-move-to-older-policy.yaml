name: no envoy moves to an older policy
about: >-
  A bolt takes envoys over only when it has the policy that they are given, or a newer one. While its disk is slow
  it has not fetched the new one, and refuses; once it has caught up the same order is carried out.
rules: [PO-12]
bolts: {count: 3, checkin: 10s, tier1: 5s, tier2: 30s}
steps:
  - {at: 0s, do: found, on: b1}
  - {at: 5s, do: admit, bolts: [b2, b3], by: b1}
  - {at: 40s, do: publish, on: b1, says: old}
  - {at: 60s, do: enroll, on: b1, hostname: "web{n}.b1.example.com"}
  - {at: 100s, fault: disk-slow, bolt: b3, by: 30s, until: 200s}
  - {at: 110s, do: publish, on: b1, says: new}
  - {at: 120s, do: reassign, on: b2, envoy: web1.b1.example.com, from: b1, to: b3, id: early}
  - {at: 260s, do: reassign, on: b2, envoy: web1.b1.example.com, from: b1, to: b3, id: late}
expect:
  - {at: 119s, expect: {on: b3, gives: old}}
  - {at: 119s, expect: {on: b1, gives: new}}
  - finally: {answer: early, is: [POLICY_BEHIND]}
  - finally: {answer: late, is: [reassigned]}
  - finally: {envoy: web1.b1.example.com, served_by: b3}
  - finally: {that: one policy everywhere}

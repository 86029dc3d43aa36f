name: a journal is written anew
about: Root on one bolt forges a whole chain. Its witnesses show that, and a role that is too low relays no order.
rules: [JO-4, JO-7]
bolts: {count: 3, tier1: 5s}
steps:
  - {at: 0s, do: found, on: b1}
  - {at: 2s, do: admit, bolts: [b2, b3], by: b1}
  - {at: 20s, id: low, do: order-as, on: b1, bolt: b2, role: viewer, order: activate}
  - {at: 30s, id: before, do: verify-journals, on: b3}
  - {at: 40s, fault: crash, bolt: b2, until: 41s}
  - {at: 40s, do: tamper-journal, bolt: b2, how: forge}
  - {at: 60s, id: after, do: verify-journals, on: b3}
  - {at: 70s, id: later, do: verify-journals, on: b3, since: 65s}
expect:
  - {finally: {answer: low, is: [FORBIDDEN]}}
  - {finally: {answer: before, is: [intact]}}
  - {finally: {answer: after, is: [broken]}}
  - {finally: {answer: later, is: [intact]}}

name: authors reach a bolt through one that it accepts
about: Authors are turned on at a bolt that b3 does not accept. The repair publishes at b2, so that b3 gets them too.

bolts: {count: 4, tier1: 5s, tier2: 1m, checkin: 10s, each: {b3: {accept: [b2]}}}
settle: 2m50s
steps:
  - {at: 100ms, do: found, on: b1}
  - {at: 1s, do: admit, bolts: [b2, b3, b4], by: b1}
  - {at: 40s, do: publish, on: b4, says: before the authors}
  - {at: 50s, do: set-authors, on: b4, keys: [anna, bob], need: 1, id: authors}
expect:
  - {finally: {answer: authors, is: [published]}}
exercise: [repair, enroll, publish, doctor]

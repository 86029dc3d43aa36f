name: a server whose patterns overlap is refused
about: Two servers claim the same hostnames, and the second one is not admitted.
bolts: {count: 2, patterns: "*.example.com"}
steps:
  - {at: 0s, do: found, on: b1}
  - {at: 2s, do: admit, bolts: b2, by: b1}
settle: 2m
expect:
  - {finally: {bolt: b2, refused: [PATTERN_OVERLAP]}}

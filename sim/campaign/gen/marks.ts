/** The marks of the core. `npm run generate` writes this file. */
export const marks: readonly string[] = [
  "a bolt brought its removals into another spanner",
  "a bolt got its own removals back from a peer",
  "a bolt served a machine that the log has as removed",
  "a bolt served without having compared its removals",
  "a cut undid removals of machines",
  "a relayed order got no answer",
  "a witness asks again for entries",
  "a witness finds a break",
];

/**
 * The kinds of trace records, as numbers. Events are handled by the loop; effects are what bolts do inside an event.
 */

/** Stands for a bolt or peer where none is involved. */
export const nobody = -1;

export const events = {
  /** An action scheduled by the world itself or by a scenario. */
  action: 1,
  /** A datagram arrives. */
  datagram: 2,
  /** A message on a stream arrives. */
  frame: 3,
  /** A bolt's deadline. */
  due: 4,
  /** A disk has synced a batch. */
  synced: 5,
  /** A stream is dialled, opened, found dead. */
  stream: 6,
  /** A timeout. */
  timeout: 7,
  /** A bolt reads its wall clock. */
  wall: 8,
  /** An event of an agent, or the arrival of its message. */
  envoy: 9,
  /** An agent's deadline. */
  agentDue: 10,
  /** A bolt's processor has done a piece of work. */
  worked: 11,
  /** A line has sent the last byte of a message. */
  line: 12,
} as const;

export const effectKinds = {
  multicast: 33,
  send: 34,
  call: 35,
  join: 36,
  commit: 37,
  load: 38,
  draw: 39,
  answer: 40,
  crash: 41,
  start: 42,
  note: 43,
  answered: 44,
  push: 45,
  file: 46,
} as const;

/** Names by number, for written traces: fixed, whatever the constants above are called. */
export const kindNames: ReadonlyMap<number, string> = new Map([
  [events.action, "action"],
  [events.datagram, "datagram"],
  [events.frame, "frame"],
  [events.due, "due"],
  [events.synced, "synced"],
  [events.stream, "stream"],
  [events.timeout, "timeout"],
  [events.wall, "wall"],
  [events.envoy, "envoy"],
  [events.agentDue, "agentDue"],
  [events.worked, "worked"],
  [events.line, "line"],
  [effectKinds.multicast, "multicast"],
  [effectKinds.send, "tell"],
  [effectKinds.call, "call"],
  [effectKinds.join, "join"],
  [effectKinds.commit, "commit"],
  [effectKinds.load, "load"],
  [effectKinds.draw, "draw"],
  [effectKinds.answer, "answer"],
  [effectKinds.crash, "crash"],
  [effectKinds.start, "start"],
  [effectKinds.note, "note"],
  [effectKinds.answered, "answered"],
  [effectKinds.push, "push"],
  [effectKinds.file, "file"],
]);

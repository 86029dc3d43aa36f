/** The driver, with a machine that does what a script says. */
import { expect, test } from "vitest";
import type { Effect, Input, Keyring, StateMachine } from "../../../../src/core/bolt/machine.ts";
import type { Note } from "../../../../src/core/rooms/context.ts";
import { VerificationDeferred } from "../../../../src/core/kernel/bytes.ts";
import { toHex } from "../../../../src/core/kernel/hex.ts";
import type { BoltId, RowId } from "../../../../src/core/kernel/id.ts";
import { micros, ofMs, type Micros } from "../../../../src/core/kernel/time.ts";
import { Codec } from "../../../../src/core/driver/codec.ts";
import { Driver } from "../../../../src/core/driver/driver.ts";
import { boxSecret, openSecret, signerOf } from "../../../../src/core/driver/keys.ts";
import type { Ports } from "../../../../src/core/driver/ports.ts";
import type { Write } from "../../../../src/core/protocol/durable.ts";
import { createStandInSignatures } from "../../../../src/adapters/crypto/stand-in.ts";
import type { StatusReport } from "../../../../src/core/protocol/status.ts";
import { datagramKeys, genesisTagOf } from "../../../../src/core/wire/datagram.ts";
import type { AgentReply } from "../../../../src/core/fleet-model/agent.ts";
import type { Hostname } from "../../../../src/core/pattern/hostname.ts";
import { sealAgentRequest } from "../../../../src/core/wire/agent-frames.ts";
import { envoyOf } from "../../../support/toy-signatures.ts";
import { encodeFrame, sealFrame } from "../../../../src/core/wire/frames.ts";
import type { Verifier } from "../../../../src/core/wire/signatures.ts";
import { signatures as rowSignatures, someRows } from "../../../support/durable-writes.ts";
import { MemoryStore } from "../../../../src/adapters/store/memory.ts";

const signatures = createStandInSignatures(7);
const signer = signerOf(signatures, signatures.generate(new Uint8Array(32).fill(1)));

/** A machine that answers each input with effects told beforehand. */
class Scripted implements StateMachine<null> {
  readonly inputs: Input[] = [];
  readonly #script: (input: Input) => readonly Effect[];
  readonly authors = new Map<BoltId, { incarnation: number; number: number }>();
  genesis: string | null = null;
  version = 0;

  constructor(script: (input: Input) => readonly Effect[]) {
    this.#script = script;
  }

  step(input: Input): readonly Effect[] {
    this.inputs.push(input);
    return this.#script(input);
  }

  deadline(): undefined {
    return undefined;
  }

  view(): StatusReport {
    throw new Error("nobody asks a scripted machine for its view");
  }

  keyring(): Keyring {
    const { genesis, authors, version } = this;
    return { self: signer.id, genesis, authors, peers: [], departed: new Map(), version };
  }

  image(): null {
    return null;
  }
}

interface Harness {
  readonly driver: Driver;
  readonly machine: Scripted;
  readonly did: string[];
  readonly batches: (readonly Write[])[];
  readonly commits: ((failure: "full" | null) => void)[];
}

function harness(
  script: (input: Input) => readonly Effect[],
  onNote?: (note: Note) => void,
  codec: Codec = new Codec(signatures, "x"),
): Harness {
  const did: string[] = [];
  const batches: (readonly Write[])[] = [];
  const commits: ((failure: "full" | null) => void)[] = [];
  let now = 0;
  const ports: Ports = {
    clock: { now: () => micros(++now), wallMs: () => 5 },
    files: new MemoryStore(),
    store: {
      commit: (writes, done) => {
        did.push(`commit ${writes.length}`);
        batches.push(writes);
        commits.push(done);
      },
      load: () => did.push("load"),
    },
    net: {
      multicast: () => did.push("multicast"),
      send: () => did.push("tell"),
      call: () => did.push("call"),
      join: () => did.push("join"),
      push: () => did.push("push"),
      hangUp: () => did.push("hang up"),
      followKeyring: () => did.push("keep"),
    },
    randomBytes: (lengthBytes) => new Uint8Array(lengthBytes).fill(9),
    wake: () => undefined,
    note: (note) => {
      did.push(`note ${note.what}`);
      onNote?.(note);
    },
    stopped: () => did.push("stopped"),
  };
  const machine = new Scripted(script);
  const driver = new Driver({ machine, ports, signatures, self: signer, codec, observer: null });
  return { driver, machine, did, batches, commits };
}

const note = (what: Note["what"]): Effect => ({ type: "note", note: { what } });
const tell: Effect = { type: "tell", to: signer.id, message: { type: "hearing", multicast: true } };
const store = (ticket: number): Effect => ({
  type: "store",
  ticket,
  writes: [{ type: "setting", name: "a", value: "b" }],
  drafts: [{ type: "consent", genesis: "0".repeat(64) as never, leaver: signer.id }],
});

test("another spanner that a stream leads to is fed as one heard in the group, with its tag", () => {
  const { driver, machine } = harness(() => []);
  const genesis = "1".repeat(64) as RowId;
  driver.onForeign(genesisTagOf(genesis), "127.0.0.1");
  const { genesisTag } = datagramKeys(genesis, "any");
  expect(machine.inputs).toEqual([{ type: "foreign", tag: toHex(genesisTag), from: "127.0.0.1" }]);
});

test("SE-4 a request whose keys are put off is told BUSY; a member's are judged", () => {
  const busy: Verifier = {
    acceptsKey: () => {
      throw new VerificationDeferred();
    },
    verify: () => false,
  };
  const { driver, machine } = harness(() => [], undefined, new Codec(rowSignatures, "x", busy));
  const bytes = encodeFrame({ type: "request", request: { type: "present-ancestry", rows: someRows(1), more: false } });
  const replies: unknown[] = [];
  const ask = (): void =>
    driver.onRequest({ type: "bolt", bolt: signer.id }, { bytes }, ofMs(1_000), (reply) => replies.push(reply));
  ask();
  expect(machine.inputs).toEqual([]);
  const refused = { type: "refused", refusal: { code: "BUSY", retryAfterS: 1 } };
  expect(replies).toMatchObject([{ message: { reply: refused } }]);
  machine.authors.set(signer.id, { incarnation: 0, number: 0 });
  ask();
  expect(machine.inputs).toMatchObject([{ type: "request" }]);
});

test("a damaged request reaches no room: it is told BUSY, and its stream is ended", () => {
  const { driver, machine, did } = harness(() => []);
  const bytes = sealFrame({
    type: "request",
    request: { type: "journal-head", head: { seq: 1, hash: "ab".repeat(32) } },
  });
  bytes[10] = (bytes[10] ?? 0) ^ 1;
  const replies: unknown[] = [];
  driver.onRequest({ type: "bolt", bolt: signer.id }, { bytes }, ofMs(1_000), (reply) => replies.push(reply));
  expect(machine.inputs).toEqual([]);
  expect(replies).toMatchObject([{ message: { reply: { type: "refused", refusal: { code: "BUSY" } } } }]);
  expect(did).toEqual(["note message-damaged", "hang up"]);
});

test("a damaged request of an agent reaches no room: it is told to wait, and the note names its key", () => {
  const notes: Note[] = [];
  const { driver, machine } = harness(
    () => [],
    (noted) => notes.push(noted),
  );
  const bytes = sealAgentRequest({ type: "file-part", hostname: "web1" as Hostname, digest: "0".repeat(64), from: 0 });
  bytes[10] = (bytes[10] ?? 0) ^ 1;
  const replies: AgentReply[] = [];
  driver.onAgent(envoyOf("web1"), { bytes }, ({ message }) => replies.push(message));
  expect({ inputs: machine.inputs, replies }).toMatchObject({
    inputs: [],
    replies: [{ type: "wait", refusal: { code: "BUSY" } }],
  });
  expect(notes).toEqual([{ what: "message-damaged", detail: `from the agent ${envoyOf("web1")}` }]);
});

test("HO-2 effects are performed in the order given", () => {
  const { driver, did } = harness((input) =>
    input.type === "due" ? [note("founded"), tell, note("invited"), store(1), tell, note("admitted")] : [],
  );
  driver.onDue();
  expect(did.slice(1)).toEqual(["note founded", "tell", "note invited", "commit 1", "tell", "note admitted"]);
});

test("HO-1 what arrives during a step waits for its end", () => {
  const order: string[] = [];
  const { driver } = harness(
    (input) => {
      order.push(input.type);
      return input.type === "due" ? [note("joined"), note("left")] : [];
    },
    () => {
      order.push("note");
      if (order.length === 2) driver.onWall();
    },
  );
  driver.onDue();
  expect(order).toEqual(["due", "note", "note", "wall"]);
});

test("HO-3 drafts come back signed after the store, or not at all", () => {
  const { driver, machine, commits } = harness((input) => (input.type === "due" ? [store(1), store(2)] : []));
  driver.onDue();
  expect(machine.inputs.map((input) => input.type)).toEqual(["due"]);
  commits[0]?.(null);
  commits[1]?.("full");
  const [, stored, failed] = machine.inputs;
  expect(stored).toMatchObject({ type: "stored", ticket: 1, signed: [{ type: "consent" }] });
  expect(failed).toEqual({ type: "store-failed", ticket: 2, why: "full" });
});

test("HO-4 a request that cannot be read is refused, and one that can is answered once", () => {
  const answers: unknown[] = [];
  const { driver, machine } = harness((input) => {
    if (input.type !== "request") return [];
    const refusal = { code: "BUSY", message: "Later." } as const;
    const respond: Effect = { type: "respond", call: input.call, answer: { type: "refused", refusal, row: null } };
    return [respond, respond];
  });
  const ask = (message: Parameters<Driver["onRequest"]>[1]): void => {
    driver.onRequest({ type: "anonymous", source: "test" }, message, micros(1) as Micros, (reply) =>
      answers.push(reply),
    );
  };
  ask({ message: { type: "reply", reply: { type: "accepted" } } });
  expect(machine.inputs).toHaveLength(0);
  expect(answers).toMatchObject([{ message: { reply: { refusal: { code: "REQUEST_INVALID" } } } }]);
  ask({ message: { type: "request", request: { type: "peer-view" } } });
  expect(answers).toHaveLength(2);
});

test("HO-8 the keyring is followed before the effects of the same step", () => {
  const { driver, machine, did } = harness(() => {
    machine.genesis = "a".repeat(64);
    machine.version = 1;
    return [note("claimed")];
  });
  driver.onDue();
  expect(did).toEqual(["keep", "note claimed"]);
});

test("HO-7 T60 a secret box opens only where it was made", () => {
  const box = boxSecret("token key", Uint8Array.of(1, 2, 3));
  expect([...openSecret(box)]).toEqual([1, 2, 3]);
  expect(JSON.stringify(box)).toBe('{"label":"token key"}');
  expect(() => openSecret(JSON.parse(JSON.stringify(box)) as typeof box)).toThrow("not boxed by this process");
});

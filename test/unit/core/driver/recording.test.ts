/** What a recording holds, and that it replays. */
import { expect, test } from "vitest";
import { Bolt, type BoltImage } from "../../../../src/core/bolt/bolt.ts";
import type { Effect, Input, StateMachine } from "../../../../src/core/bolt/machine.ts";
import { Recorder } from "../../../../src/core/driver/recorder.ts";
import { replay, type ReplayResult } from "../../../../src/core/driver/replay.ts";
import { boxSecret } from "../../../../src/core/driver/keys.ts";
import { Bug, required } from "../../../../src/core/kernel/assert.ts";
import { toHex } from "../../../../src/core/kernel/hex.ts";
import { ofMs, type Micros } from "../../../../src/core/kernel/time.ts";
import { LoneBolt, loneSignatures } from "../../../support/lone-bolt.ts";

interface Recorded {
  readonly segments: string[][];
  readonly bolt: LoneBolt;
}

/** A bolt that founds, invites, joins with a stranger's invite in vain, and lives for ten minutes. */
async function record(segmentBytes: number): Promise<Recorded> {
  const segments: string[][] = [];
  const sink = {
    begin: (line: string) => void segments.push([line]),
    append: (line: string) => void segments.at(-1)?.push(line),
  };
  const bolt = new LoneBolt(new Recorder(sink, segmentBytes));
  await bolt.advance(ofMs(1_000));
  await bolt.ask({ type: "init", dryRun: false });
  await bolt.advance(ofMs(60_000));
  const invited = await bolt.ask({ type: "invite", ttlMs: 3_600_000, bound: null, dryRun: false });
  if (invited.type !== "invited" || invited.bundle === null) throw new Error(JSON.stringify(invited));
  const { bundle } = invited;
  const tokenSeed = boxSecret("token key", stolen);
  await bolt.ask({ type: "join", bundle, tokenSeed, from: bundle.addresses, linkLocal: false, dryRun: false });
  await bolt.advance(ofMs(600_000));
  return { segments, bolt };
}

const stolen = new Uint8Array(32).map((_, at) => 201 + at);

function restore(image: unknown): StateMachine<unknown> {
  return Bolt.restore(image as BoltImage);
}

function isDiverged(replayed: ReplayResult): Extract<ReplayResult, { type: "diverged" }> {
  if (replayed.type !== "diverged") throw new Error(`it ended as ${replayed.type}`);
  return replayed;
}

test("HO-6 a recording replays without divergence, from its beginning and from any segment", async () => {
  const { segments } = await record(2_000);
  expect(segments.length).toBeGreaterThan(2);
  const lines = segments.flat();
  const steps = lines.length - segments.length;
  expect(steps).toBeGreaterThan(20);
  expect(replay(lines, restore, loneSignatures)).toEqual({ type: "same", steps, segments: segments.length });
  for (const segment of segments)
    expect(replay(segment, restore, loneSignatures)).toMatchObject({ type: "same", segments: 1 });
});

test("HO-6 a segment that begins with another state than the earlier ones lead to is a divergence", async () => {
  const { segments } = await record(2_000);
  const lines = segments.flat();
  const line = (segments[0]?.length ?? 0) + 1;
  const planted = lines.map((text, at) =>
    at + 1 === line ? text.replace('"phase":"member"', '"phase":"left"') : text,
  );
  expect(planted).not.toEqual(lines);
  const parted = { type: "parted", line, path: "world.phase", recorded: '"left"', replayed: '"member"' };
  expect(replay(planted, restore, loneSignatures)).toEqual(parted);
  // Without the middle segment, too: what is missing is told, not skipped.
  const gap = [...(segments[0] ?? []), ...segments.slice(2).flat()];
  expect(replay(gap, restore, loneSignatures)).toMatchObject({ type: "parted", line });
});

test("HO-6 a segment of another start continues nothing, and is replayed all the same", async () => {
  const first = await record(1_000_000);
  const second = await record(1_000_000);
  const lines = [...first.segments.flat().slice(0, -3), ...second.segments.flat()];
  expect(replay(lines, restore, loneSignatures)).toMatchObject({ type: "same", segments: 2 });
});

test("HO-6 the first step at which a machine does something else is named with both sides", async () => {
  const { segments } = await record(1_000_000);
  const lines = segments.flat();
  // A build in which a due bolt says nothing to the group.
  const changed = (image: unknown): StateMachine<unknown> => quietWhenDue(restore(image));
  const diverged = isDiverged(replay(lines, changed, loneSignatures));
  const line = required(lines[diverged.line - 1], "it names a line");
  expect(line).toContain('"type":"due"');
  expect(JSON.parse(diverged.input)).toEqual({ type: "due" });
  expect(diverged.recorded).toContain("beacon");
  expect(diverged.replayed).toEqual(diverged.recorded.filter((kind) => kind !== "beacon"));
  for (const earlier of lines.slice(1, diverged.line - 1)) expect(earlier).not.toMatch(/"type":"due".*"beacon"/u);
});

test("HO-6 a machine that fails at a step did something else there", async () => {
  const { segments } = await record(1_000_000);
  const failing = (image: unknown): StateMachine<unknown> =>
    changing(restore(image), (input, effects) => {
      if (input.type === "due") throw new Bug("a planted one");
      return effects;
    });
  const diverged = isDiverged(replay(segments.flat(), failing, loneSignatures));
  expect(diverged.replayed).toEqual(["failed: a planted one"]);
});

test("HO-6 effects in another order are a divergence", async () => {
  const { segments } = await record(1_000_000);
  const swapped = (image: unknown): StateMachine<unknown> => swapping(restore(image));
  const { recorded, replayed } = isDiverged(replay(segments.flat(), swapped, loneSignatures));
  expect([...replayed].sort()).toEqual([...recorded].sort());
});

test("what is no recording, or one of another version, is unreadable and says where", async () => {
  const { segments } = await record(1_000_000);
  const lines = segments.flat();
  const [head = "", ...steps] = lines;
  const other = head.replace(/"segment":\d+/u, '"segment":99');
  expect(other).not.toBe(head);
  expect(replay(["{"], restore, loneSignatures)).toMatchObject({ type: "unreadable", line: 1 });
  expect(replay(steps, restore, loneSignatures)).toMatchObject({ type: "unreadable", line: 1 });
  expect(replay([other, ...steps], restore, loneSignatures)).toMatchObject({ type: "unreadable", line: 1 });
  for (const odd of [
    "[1]",
    "null",
    "7",
    '{"at":1,"input":null,"does":[],"effects":""}',
    '{"at":1}',
    '{"at":"1","input":{},"does":[],"effects":""}',
  ]) {
    expect(replay([head, odd], restore, loneSignatures)).toMatchObject({ type: "unreadable", line: 2 });
  }
  expect(replay(['{"segment":2,"at":1,"image":{}}'], restore, loneSignatures)).toMatchObject({
    type: "unreadable",
    line: 1,
  });
  const damaged = '{"at":1,"input":{"$":"bytes","hex":"zz"},"does":[],"effects":""}';
  expect(replay([head, damaged], restore, loneSignatures)).toMatchObject({ type: "unreadable", line: 2 });
});

test("HO-5 T60 every input is in the recording, and no secret: boxes show their label alone", async () => {
  const { segments, bolt } = await record(1_000_000);
  const text = segments.flat().join("\n");
  for (const asked of ["init", "invite", "join"]) expect(text).toContain(`"type":"${asked}"`);
  expect(text).toContain('{"$":"secret","label":"token key"}');
  expect(text).toContain('{"$":"secret","label":"recovery-key"}');
  expect(bolt.drawn.length).toBeGreaterThan(1);
  for (const secret of [...bolt.drawn, stolen]) {
    expect(text).not.toContain(toHex(secret));
    expect(text).not.toContain(Buffer.from(secret).toString("base64"));
    expect(text).not.toContain([...secret].join(","));
  }
});

/** The same machine, but for what `change` makes of its effects. */
function changing(
  machine: StateMachine<unknown>,
  change: (input: Input, effects: readonly Effect[]) => readonly Effect[],
): StateMachine<unknown> {
  return {
    step: (input: Input, now: Micros) => change(input, machine.step(input, now)),
    deadline: () => machine.deadline(),
    view: (now: Micros) => machine.view(now),
    keyring: () => machine.keyring(),
    image: () => machine.image(),
  };
}

function quietWhenDue(machine: StateMachine<unknown>): StateMachine<unknown> {
  return changing(machine, (input, effects) =>
    input.type === "due" ? effects.filter((effect) => effect.type !== "beacon") : effects,
  );
}

function swapping(machine: StateMachine<unknown>): StateMachine<unknown> {
  return changing(machine, (_input, effects) => {
    const [first, second, ...others] = effects;
    return first === undefined || second === undefined ? effects : [second, first, ...others];
  });
}

/** When the commands that change servers show the preview, and what they do without one. */
import { expect, test } from "vitest";
import type { ChangeWarning } from "../../../../src/adapters/wording/preview-text.ts";
import { east, json, runAt, statusAnswer, west, type Answers } from "../../../support/cli-world.ts";

const warning: ChangeWarning = { about: "pins", says: "something ends", next: "do something", names: ["db1"] };
const lines = "Warning: something ends.\n  Next: do something\n";

function answers(warnings: readonly ChangeWarning[] | null): Answers {
  return (verb, input) => {
    const dryRun = Reflect.get(Object(input), "dryRun") === true;
    if (verb === "preview" && warnings !== null) return { answer: "preview", warnings };
    if (verb === "status") return statusAnswer();
    if (verb === "leave") return json({ type: "left", row: null, dryRun });
    if (verb === "join") return json({ type: "joined", bolt: east, sponsor: null, admit: null, dryRun });
    if (verb === "init") return json({ type: "founded", genesis: null, recoveryKey: null, recoverySeed: null, dryRun });
    if (verb === "remove")
      return json({ type: "removed", target: west, row: null, by: east, cut: [], notAsked: [], waiting: 0, dryRun });
    if (verb === "takeover") return json({ type: "fenced", target: west, row: null, dryRun });
    const report = { bolt: west, state: "drained", left: 0, underway: 0, plan: [], stragglers: [] } as const;
    if (verb.startsWith("drain")) return json({ type: "drain", report });
    return json({ type: "refused", refusal: { code: "NOT_FOUND", message: "There is no such route." }, row: null });
  };
}

const spanner: typeof runAt = (line, given, changes) =>
  runAt(`spanner ${line}`, given, { ...changes, hasPreview: true });

const commands: [line: string, change: string][] = [
  ["init", "init"],
  ["bolt join --code text", "join"],
  ["bolt drain west-1", "drain"],
  ["bolt drain west-1 --wait", "drain"],
  ["bolt drain west-1 --dead", "takeover"],
  ["leave", "leave"],
  [`leave --successor ${west} --consent 00`, "hand-on"],
  ["bolt remove west-1", "remove"],
];

test.each(commands)(
  "GR-7 spanner %s asks before it acts, warns once, and has the warnings in JSON",
  async (line, change) => {
    for (const option of ["--yes", "--dry-run"]) {
      const { code, err, asked } = await spanner(`${line} ${option}`, answers([warning]));
      expect([code, err.split(lines).length - 1]).toEqual([0, 1]);
      expect(asked[0]).toMatchObject({ verb: "preview", input: { change } });
      const { out } = await spanner(`${line} ${option} -o json`, answers([warning]));
      expect(JSON.parse(out)).toMatchObject({ warnings: [warning] });
      expect((await spanner(`${line} ${option}`, answers([]))).err).not.toContain("  Next:");
    }
  },
);

test.each(commands)("spanner %s shows the warnings before its question, if it has one", async (line) => {
  let err = "";
  const seen: string[] = [];
  const confirm = async (): Promise<boolean> => seen.push(err) > 0;
  await spanner(line, answers([warning]), { canConfirm: true, confirm, err: (text) => void (err += text) });
  expect(seen).toEqual(/leave|remove/u.test(line) ? [expect.stringContaining(lines)] : []);
  expect(err.split(lines)).toHaveLength(2);
});

test.each(commands)("spanner %s works at a server that has no preview", async (line) => {
  const { code, err } = await spanner(`${line} --yes`, answers(null));
  expect([code, err.includes("did not say what ends")]).toEqual([0, /leave|remove/u.test(line)]);
});

test("a mistyped bolt is not said to lack a preview", async () => {
  const unknown = json({ type: "refused", refusal: { code: "BOLT_UNKNOWN", message: "No such bolt." }, row: null });
  const host = { canConfirm: true, confirm: async () => true };
  const { err } = await spanner("bolt remove wset", (verb) => (verb === "status" ? statusAnswer() : unknown), host);
  expect(err).toContain("BOLT_UNKNOWN");
  expect(err).not.toContain("did not say");
});

test.each(commands)("a refusal of spanner %s is all that stderr has with JSON", async (line) => {
  const busy = json({ type: "refused", refusal: { code: "BUSY", message: "Not now." }, row: null });
  const refusing: Answers = (verb, input) => (verb === "preview" ? answers([warning])(verb, input) : busy);
  const { err } = await spanner(`${line} --yes -o json`, refusing);
  expect(JSON.parse(err)).toMatchObject({ error: { code: "BUSY" } });
});

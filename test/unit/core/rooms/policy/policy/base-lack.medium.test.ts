/** The preview, the status of a rollout and the history agree on its base, and on what the bolt lacks of it. */
import { expect, test } from "vitest";
import type { Verdict } from "../../../../../../sim/play/play.ts";
import { required } from "../../../../../../src/core/kernel/assert.ts";
import type { RolloutPreview } from "../../../../../../src/core/protocol/rollouts.ts";
import { playLines } from "../../../../../support/play-lines.ts";
import { advance, askSim } from "../../../../../support/sim-fleet.ts";

const lines = 'lines: [{match: "db*", crates: [base]}, {match: "*", crates: [base, assets]}]';

function play(...steps: string[]): Verdict {
  return playLines(
    [
      "name: a base is missing",
      "bolts: {count: 3, tier1: 5s, checkin: 10s}",
      "settle: 2s",
      "steps:",
      "  - {at: 100ms, do: found, on: b1}",
      "  - {at: 1s, do: admit, bolts: [b2], by: b1}",
      '  - {at: 30s, do: enroll, on: b1, envoys: 2, hostname: "web{n}.b1.example.com"}',
      '  - {at: 30s, do: enroll, on: b1, envoys: 1, hostname: "db{n}.b1.example.com"}',
      `  - {at: 40s, do: publish-crates, on: b2, says: old, ${lines}}`,
      ...steps.map((step) => `  - ${step}`),
    ],
    { skipsAudit: true },
  );
}

const lost = [
  "{at: 60s, fault: keep-image, bolt: b2, as: before}",
  "{at: 63s, fault: delay, by: 2s..2001ms, from: b2, until: 85s}",
  `{at: 73s, do: publish-crates, on: b2, says: lost, ${lines}}`,
  "{at: 79500ms, fault: old-image, bolt: b2, image: before}",
];

/** Against version 1, it changes only the files of web1 and web2. */
function staged(at: string): string {
  return `{at: ${at}, do: publish-crates, on: b1, says: old, ${lines}, edition: 2, plan: {waves: [{match: [web1.*]}, rest], bake: 20s}}`;
}

function previewOf({ run }: Verdict): RolloutPreview {
  const previews = run.model.history.requests.flatMap(({ answer }) =>
    answer?.type === "published" ? (answer.rollout ?? []) : [],
  );
  return required(previews.at(-1), "nothing went in waves");
}

/** What a bolt says of the base: in the status, in the history, and to an abort. */
function saidOf(verdict: Verdict, on = "b1"): object {
  const { base, lacksBase, isFetchingBase } = required(verdict.run.bolt(on).rolloutStatus(), "it has no rollout");
  const history = askSim(verdict, on, { type: "config-history" });
  const baseLack = history.type === "policy-history" ? history.versions.at(-1)?.baseLack : null;
  const abort = askSim(verdict, on, { type: "rollout-abort", comment: "", dryRun: true });
  return { base, lacksBase, isFetchingBase, baseLack, abort: abort.type === "refused" ? abort.refusal.code : "taken" };
}

test("WV-101 a preview has the lost base of its rollout, and counts the machines that the rollout judges", () => {
  const verdict = play(...lost, staged("130s"));
  // The answer waits for b2, which is still asking for the lost version.
  advance(verdict, 5);
  const preview = previewOf(verdict);
  expect(preview).toMatchObject({ base: 2, lacksBase: true, unchanged: 0 });
  const baseLack = { version: 2, file: null };
  expect(saidOf(verdict)).toEqual({ base: 2, lacksBase: true, baseLack, abort: "VERSION_GONE" });
  advance(verdict, 150);
  expect(verdict.run.bolt("b1").rolloutStatus()).toMatchObject({
    state: "finished",
    base: 2,
    waves: preview.waves.map(({ machines }) => ({ machines, applied: machines })),
  });
});

test("the rollback that the preview advises gives the rollout a base", () => {
  const verdict = play(...lost, "{at: 120s, do: rollback, on: b1, version: 1}", staged("130s"));
  const { base, lacksBase, unchanged } = previewOf(verdict);
  expect({ base, lacksBase, unchanged }).toEqual({ base: 3, unchanged: 1 });
  expect(saidOf(verdict)).toEqual({ base: 3, abort: "taken" });
});

/** A bolt notices the loss at its start. */
const filesLost = ["{at: 60s, do: lose-files, bolt: b1}", "{at: 61s, fault: power-cut, bolt: b1, until: 62s}"];

test("a lost file of the base is reported by all", () => {
  const verdict = play("{at: 60s, do: lose-files, bolt: b2}", ...filesLost, staged("90s"));
  expect(previewOf(verdict)).toMatchObject({ base: 1, lacksBase: true, unchanged: 1 });
  const baseLack = { version: 1, file: expect.stringMatching(/^files\//u) as string };
  expect(saidOf(verdict)).toEqual({ base: 1, lacksBase: true, baseLack, abort: "VERSION_GONE" });
});

test("a base that a new bolt is fetching refuses an abort, and is not called lost", () => {
  const verdict = play(
    '{at: 50s, do: publish-crates, on: b1, says: new, lines: [{match: "*", crates: [base]}], plan: {waves: [{match: [web1.*]}, rest]}}',
    "{at: 55s, do: rollout-halt, on: b1}",
    "{at: 56s, fault: delay, by: 600ms..601ms}",
    "{at: 60s, do: admit, bolts: [b3], by: b1}",
  );
  const seen = new Set<string>();
  for (let looks = 0; looks < 100; looks++) {
    if (verdict.run.bolt("b3").status()?.rollout !== undefined) seen.add(JSON.stringify(saidOf(verdict, "b3")));
    advance(verdict, 0.2);
  }
  expect([...seen].map((text) => JSON.parse(text) as object)).toEqual([
    { base: 1, lacksBase: true, isFetchingBase: true, abort: "VERSION_GONE" },
    { base: 1, abort: "taken" },
  ]);
});

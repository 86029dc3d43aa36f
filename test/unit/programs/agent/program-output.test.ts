/** The output of a failed command in its run: lines, indentation, colors, and what is left out. */
import { expect, test } from "vitest";
import { runLimits } from "../../../../src/core/fleet-model/run.ts";
import { a, outcomeIn } from "../../../support/apply-catalog.ts";
import { tempFolder } from "../../../support/temp-folder.ts";

async function linesOf(run: string, secrets: readonly string[] = []): Promise<string[]> {
  const outcome = await outcomeIn(tempFolder(), a("command", { run: `${run}; exit 3`, secrets }));
  expect(Buffer.byteLength(outcome?.detail ?? "")).toBeLessThanOrEqual(runLimits.detailBytes);
  const [sentence, ...lines] = outcome?.detail.split("\n") ?? [];
  expect(sentence).toMatch(/^COMMAND_FAILED: The command exited with code 3\. /u);
  return lines;
}

test("lines and indentation stay, colors and a progress bar's earlier states go, and other controls are escaped", async () => {
  const run = String.raw`printf '\n\033[1;31mError\033[0m\r\n  at a\n\n\tat b\007\n10%%\r100%%\n\033]0;title\007end\n\n'`;
  expect(await linesOf(run)).toEqual(["Error", "  at a", "", "    at b\\u0007", "100%", "end"]);
});

test("the lines that are left out are counted, also those that were never held", async () => {
  for (const count of [21, 50_000]) {
    const lines = await linesOf(`seq 1 ${count}`);
    expect(lines[0]).toMatch(new RegExp(String.raw`^\[${count - 20} earlier lines? left out\]$`, "u"));
    expect(lines[1]).toEqual(String(count - 19));
    expect(lines.at(-1)).toEqual(String(count));
  }
});

test("long lines give way from the first on, and the end of the last one stays", async () => {
  const lines = await linesOf("for n in $(seq 1 30); do printf '%0500d\\n' $n; done");
  expect(lines[0]).toBe("[27 earlier lines left out]");
  expect(lines.length).toBe(4);
  expect(Number(lines.at(-1))).toBe(30);
  expect(await linesOf("echo first; printf 'ä%.0s' $(seq 1 3000); echo end")).toEqual([
    "[1 earlier line left out]",
    expect.stringMatching(/^\.\.\.ä+end$/u),
  ]);
});

test("SC-4 a secret stays masked where a color code or a tab is inside it", async () => {
  const run = String.raw`printf 'one\n  hun\033[1mter2\n  a\tb-c\n'`;
  const text = (await linesOf(run, ["hunter2", "a\tb-c"])).join("\n");
  expect(text).toMatch(/^one\n {2}\S/u);
  expect(text).not.toMatch(/hun|ter2|b-c/u);
});

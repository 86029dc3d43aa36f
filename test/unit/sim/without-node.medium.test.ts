/** The simulator, bundled for a browser without stubs, in a context that has nothing of Node. */
import { createContext, runInContext } from "node:vm";
import { buildSync } from "esbuild";
import { expect, test } from "vitest";
import { playLines } from "../../support/play-lines.ts";

const contents = `
  import { play } from "./sim/play/play.ts";
  import { loadScenario } from "./sim/scenario/load.ts";
  globalThis.playText = (text, isReal) => {
    const loaded = loadScenario(text, "a.yaml");
    if (!loaded.ok) return JSON.stringify(loaded.problems);
    const verdict = play(loaded.scenario, { seed: 1, inBytes: isReal, realCrypto: isReal, keepRecords: 0 });
    return JSON.stringify([verdict.violations, verdict.fingerprint]);
  };`;
const { outputFiles } = buildSync({
  stdin: { contents, resolveDir: process.cwd() },
  bundle: true,
  platform: "browser",
  write: false,
});
const script = outputFiles.map(({ text }) => text).join("");
// Every browser has these two.
const context = createContext({ TextEncoder, TextDecoder });
runInContext(script, context);

function playBare(lines: readonly string[], isReal = false): unknown {
  return runInContext(`playText(${JSON.stringify(lines.join("\n"))}, ${isReal})`, context);
}

const signedTemplate = [
  "name: a signed template reaches the machine of a pair",
  "bolts: {count: 2, tier1: 10s, checkin: 10s, each: {b1: {peers: {standby: b2}}}}",
  "settle: 30s",
  "steps:",
  "  - {at: 0s, do: found, on: b1}",
  "  - {at: 1s, do: admit, bolts: b2, by: b1}",
  "  - {at: 4s, do: publish, on: b1, says: first}",
  "  - {at: 5s, do: set-authors, on: b1, keys: [anna, bob], need: 1}",
  '  - {at: 7s, do: publish-crates, on: b1, says: db, lines: [{match: "*", crates: [db], port: 83}], dry_run: first}',
  "  - {at: 9s, do: enroll, on: b1, hostname: db.b1.example.com}",
  "expect:",
  '  - {finally: {has: file /etc/db.tuning, content: "83"}}',
];

test.each([false, true])("a scenario has Node's fingerprint, with real signatures: %s", (isReal) => {
  const { fingerprint } = playLines(signedTemplate, { seed: 1, inBytes: isReal, realCrypto: isReal });
  expect(playBare(signedTemplate, isReal)).toBe(JSON.stringify([[], fingerprint]));
});

test("no code of ours in the bundle names a global of Node, also where that scenario does not lead", () => {
  // The bundler heads each file with its path.
  const ours = script.split(/^ {2}\/\/ (?=\S+\.[cm]?[jt]s$)/mu).filter((part) => /^(?:src|sim)\//u.test(part));
  expect(ours.length).toBeGreaterThan(100);
  const ofNode = /\b(?:Buffer\.\w|setImmediate\(|import_meta|process\.(?:env|cwd|std\w+|hrtime|nextTick)\b).*/gu;
  expect(ours.flatMap((part) => part.match(ofNode) ?? [])).toEqual([]);
});

test("what needs a host is refused with advice", () => {
  const step = (text: string): string[] => ["name: a", "bolts: {count: 1}", `steps: [{at: 1s, ${text}}]`];
  expect(playBare(step("do: publish, on: b1, stacks: mine"))).toContain("use vigosim run");
  expect(() => playBare(step("do: downgrade, bolts: b1"))).toThrow("RELEASE_UNAVAILABLE");
});

/** What others name or say stays one word of a command, which a shell reads as it was said. */
import { execFileSync } from "node:child_process";
import { expect, test } from "vitest";
import { commandFor, optionText } from "../../../../src/programs/web/command.ts";

const harm = [
  "x;echo harm",
  "$(echo harm)",
  "`echo harm`",
  "it's",
  "a b",
  "a\nb",
  "*",
  "~",
  "",
  "&& x",
  "> f",
  "\\",
  '"',
];

/** The words that sh makes of it, behind the program. */
function wordsOf(command: string): string[] {
  const script = `vigocli() { for word; do printf '%s\\0' "$word"; done; }\n${command}`;
  return execFileSync("/bin/sh", ["-c", script], { encoding: "utf8" }).split("\0").slice(0, -1);
}

test("PG-3 T41 text of others is one word of the command on a page, and no option", () => {
  for (const text of harm) {
    expect(wordsOf(commandFor("vigocli envoys show", text))).toEqual(["envoys", "show", text]);
    expect(wordsOf(`vigocli runs list${optionText("envoy", text)}`)).toEqual(["runs", "list", "--envoy", text]);
  }
  expect(commandFor("vigocli envoys show", "web1.east.example.com")).toBe("vigocli envoys show web1.east.example.com");
  expect(commandFor("vigocli envoys show", "--help")).toBe("vigocli envoys show -- --help");
  expect(optionText("status", "--help") + optionText("since", null)).toBe(" --status=--help");
});

/**
 * `vigosim replay`: `vigosrv --record` writes down the inputs and effects of a real bolt, in files called segments.
 * This command feeds the same inputs to the bolt of this build, and names the first step at which it acts differently.
 */
import { readFileSync, readdirSync, statSync } from "node:fs";
import { join } from "node:path";
import type { Command } from "commander";
import { codedLine } from "../../src/core/kernel/refusal.ts";
import { Bolt, type BoltImage } from "../../src/core/bolt/bolt.ts";
import { countText } from "../../src/adapters/wording/amount-text.ts";
import { replay, type ReplayResult } from "../../src/core/driver/replay.ts";
import { sanitizeForTerminal } from "../../src/core/kernel/text.ts";
import { createEd25519 } from "../../src/adapters/crypto/ed25519.ts";
import { unsealWith } from "../../src/adapters/crypto/recording-key.ts";
import { Malformed } from "../../src/core/kernel/bytes.ts";

const advice = " Next: record one with vigosrv --record FOLDER, stop the server, then vigosim replay FOLDER";
const shownCharacters = 2_000;

export function addReplay(root: Command): void {
  root
    .command("replay")
    .description("Step through a recording of vigosrv --record. Exit 0: the same, 1: diverged, 2: unreadable.")
    .argument("<recording>", "the folder given to --record, or one segment of it")
    .option("--key <file>", "secrets/recording.key of the server, which opens its policies (default: where it was)")
    .addHelpText(
      "after",
      `
Example:
  vigosrv --config server.yaml --record recording     then stop it, and:
  vigosim replay recording

A recording says what the bolt was fed. This build's bolt is fed the same; each step must do the same, and each later
segment must begin with the state that the steps before it lead to.`,
    )
    .action((path: string, options: { readonly key?: string }) => {
      const lines = linesOf(path);
      if (lines === null) return reportMissing(path);
      const replayed = replayWith(lines, options.key ?? keyFileOf(lines));
      if (replayed === null) return;
      switch (replayed.type) {
        case "same":
          if (replayed.segments === 0) return reportMissing(path);
          process.stdout.write(
            `same  ${countText(replayed.steps, "step")} in ${countText(replayed.segments, "segment")}\n`,
          );
          return;
        case "diverged":
          process.stdout.write(
            [
              `DIVERGED at line ${replayed.line}`,
              `  input:    ${sanitizeForTerminal(replayed.input, shownCharacters)}`,
              `  recorded: ${replayed.recorded.join(", ")}`,
              `  replayed: ${replayed.replayed.join(", ")}`,
              `  in full:  ${sanitizeForTerminal(replayed.effects, shownCharacters)}`,
              "",
            ].join("\n"),
          );
          process.exitCode = 1;
          return;
        case "parted":
          process.stdout.write(
            [
              `DIVERGED at line ${replayed.line}: the segment begins with another state than the earlier steps lead to`,
              `  at:       ${sanitizeForTerminal(replayed.path, shownCharacters)}`,
              `  recorded: ${sanitizeForTerminal(replayed.recorded, shownCharacters)}`,
              `  replayed: ${sanitizeForTerminal(replayed.replayed, shownCharacters)}`,
              "",
            ].join("\n"),
          );
          process.exitCode = 1;
          return;
        case "unreadable": {
          const { line, why, commit } = replayed;
          const next = commit === undefined ? advice : ` Next: git checkout ${commit}, then vigosim replay there`;
          process.stderr.write(
            codedLine("RECORDING_UNREADABLE", `Line ${line}: ${sanitizeForTerminal(why, 300)}.${next}\n`),
          );
          process.exitCode = 2;
        }
      }
    });
}

/** Prints a refusal and returns null when the key does not decrypt the recorded policies. */
function replayWith(lines: readonly string[], keyFile: string): ReplayResult | null {
  let isSealed = false;
  const unseal = (sealed: Uint8Array): Uint8Array => {
    const bytes = unsealWith(keyFile, sealed);
    isSealed = bytes === undefined;
    if (bytes === undefined) throw new Malformed("sealed");
    return bytes;
  };
  const replayed = replay(lines, (image) => Bolt.restore(image as BoltImage), createEd25519(null), unseal);
  if (!isSealed || replayed.type !== "unreadable") return replayed;
  process.stderr.write(
    codedLine("RECORDING_SEALED", `Line ${replayed.line} holds a policy, and its key is not in this file. Value: `) +
      `"${sanitizeForTerminal(keyFile, 300)}". Next: replay on the server, or give secrets/recording.key to --key\n`,
  );
  process.exitCode = 2;
  return null;
}

/** The path of the key that decrypts the recorded policies, as the first line of the recording gives it. */
function keyFileOf([head = ""]: readonly string[]): string {
  return /"keyFile":"([^"]*\/recording\.key)"/u.exec(head)?.[1] ?? "recording.key";
}

function reportMissing(path: string): void {
  process.stderr.write(
    codedLine("RECORDING_MISSING", `There is no recording. Value: "${sanitizeForTerminal(path, 300)}".${advice}\n`),
  );
  process.exitCode = 2;
}

/** The lines of all segments in order, or null when there is no recording. */
function linesOf(path: string): string[] | null {
  const stat = statSync(path, { throwIfNoEntry: false });
  if (stat === undefined || !(stat.isDirectory() || stat.isFile())) return null;
  const files = stat.isDirectory()
    ? readdirSync(path)
        .filter((name) => name.endsWith(".rec"))
        .sort()
        .map((name) => join(path, name))
    : [path];
  return files.length === 0 ? null : files.flatMap((file) => readFileSync(file, "utf8").split("\n"));
}

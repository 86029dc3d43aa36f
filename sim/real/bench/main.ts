/**
 * Runs the parts of `vigosim bench` one after the other and prints their figures. Each part has a process of its own,
 * so that its failure or its garbage does not touch the next. No figure is judged, because machines differ.
 */
import { fork } from "node:child_process";
import { once } from "node:events";
import { existsSync } from "node:fs";
import { refusalText } from "../../../src/adapters/terminal/refusal-text.ts";
import type { Refusal } from "../../../src/core/kernel/refusal.ts";
import type { Report } from "../../bench/figure.ts";
import type { BenchOptions } from "../../cli/bench-command.ts";
import { refuse } from "../../host/failures.ts";
import { topFolder } from "../../host/files.ts";
import { semiSpaceMb } from "../../cli/threads.ts";
import type { PartMessage } from "./part-process.ts";
import { checkoutFile, parts, type Part, type Sizes } from "./parts.ts";

const nodeFlags: Readonly<Record<Part["kind"], readonly string[]>> = {
  simulator: [],
  playing: [`--max-semi-space-size=${semiSpaceMb}`],
  real: [],
  checkout: ["--import", "tsx"],
};

export async function runParts(names: readonly string[], { list, size = {}, output }: BenchOptions): Promise<void> {
  const chosen = parts.filter(({ name, onlyNamed }) =>
    names.length > 0 ? names.includes(name) : list || onlyNamed === undefined,
  );
  const refusal = unknownIn(names, chosen, size);
  if (refusal !== null) return refuse(refusal);
  if (list) return void process.stdout.write(output === "json" ? listJson(chosen) : chosen.map(partText).join(""));
  const figures: Record<string, { readonly value: number; readonly unit: string }> = {};
  const report: Report = (name, value, unit) => {
    figures[name] = { value: Math.round(value * 1_000) / 1_000, unit };
    const shown = value >= 1_000 ? Math.round(value).toLocaleString("en-US") : value.toFixed(3);
    if (output === "text") process.stdout.write(`${name.padEnd(36)} ${shown.padStart(14)} ${unit}\n`);
  };
  for (const part of chosen) {
    const failure = await runInProcess(part, size, report);
    if (failure === null) continue;
    const message = `The part ${part.name} failed: ${failure}`;
    const next = `remove the cause, then vigosim bench ${part.name}`;
    process.stderr.write(refusalText({ code: "BENCH_FAILED", message, next }));
    process.exitCode = 1;
  }
  if (output === "json") process.stdout.write(`${JSON.stringify(figures, null, 2)}\n`);
}

function unknownIn(names: readonly string[], chosen: readonly Part[], sizes: Sizes): Refusal | null {
  const next = "vigosim bench --list";
  const name = names.find((one) => !chosen.some((part) => part.name === one));
  if (name !== undefined)
    return { code: "BENCH_UNKNOWN", message: "There is no bench of this name.", value: name, next };
  const size = Object.keys(sizes).find((one) => !chosen.some((part) => Object.hasOwn(part.sizes, one)));
  return size === undefined
    ? null
    : { code: "BAD_USAGE", message: "None of these parts has this size.", value: size, next };
}

function partText({ name, measures, sizes, onlyNamed }: Part): string {
  const sizeWords = Object.entries(sizes).map(([size, value]) => `${size}=${value}`);
  const lines = [measures];
  if (sizeWords.length > 0) lines.push(`sizes: ${sizeWords.join(" ")}`);
  if (onlyNamed !== undefined) lines.push(`runs only when named: ${onlyNamed}`);
  return lines.map((line, at) => `${(at === 0 ? name : "").padEnd(15)}${line}\n`).join("");
}

function listJson(chosen: readonly Part[]): string {
  const rows = chosen.map(({ name, measures, sizes, onlyNamed = null }) => ({
    name,
    measures,
    sizes,
    only_named: onlyNamed,
  }));
  return `${JSON.stringify({ parts: rows }, null, 2)}\n`;
}

/** Returns why the part failed, or null. */
async function runInProcess({ name, kind }: Part, sizes: Sizes, report: Report): Promise<string | null> {
  if (kind === "checkout" && !existsSync(checkoutFile(name))) return "it runs only in a checkout of the sources";
  const child = fork(new URL("./part-process.js", import.meta.url), [name, JSON.stringify(sizes)], {
    cwd: kind === "checkout" ? topFolder() : undefined,
    execArgv: [...process.execArgv, ...nodeFlags[kind]],
    serialization: "advanced",
    // Whatever a part prints goes to stderr, so that stdout has nothing but figures.
    stdio: ["ignore", 2, 2, "ipc"],
  });
  let failure: string | null | undefined;
  child.on("message", (message: PartMessage) => {
    if (message.type === "figure") report(message.name, message.value, message.unit);
    else failure = message.failure;
  });
  // A part that computes for minutes would not notice that its parent is gone.
  const endBoth = (signal: NodeJS.Signals): void => {
    child.kill(signal);
    process.kill(process.pid, signal);
  };
  process.once("SIGINT", endBoth).once("SIGTERM", endBoth);
  await once(child, "close");
  process.off("SIGINT", endBoth).off("SIGTERM", endBoth);
  return failure === undefined ? `its process ended with ${child.signalCode ?? child.exitCode}` : failure;
}

/** Reads a stacks/ folder that a test gives as texts, and shows what machines get from it. */
import { required } from "../../src/core/kernel/assert.ts";
import { readOrThrow } from "../../src/core/kernel/bytes.ts";
import type { Hostname } from "../../src/core/pattern/hostname.ts";
import { decodeCatalog, decodePolicy } from "../../src/core/policy/codec.ts";
import { LivePolicy } from "../../src/core/policy/live.ts";
import type { Policy } from "../../src/core/policy/policy.ts";
import type { Resource } from "../../src/core/policy/resource.ts";
import { policyFault } from "../../src/core/policy/validity.ts";
import { readStacks, type StacksReadResult } from "../../src/adapters/compiler/stacks.ts";
import { problemText, warningText } from "../../src/adapters/yaml/problem.ts";
import { withoutMark } from "../../src/core/policy/strict-mark.ts";

/** By path. Unless envoys.vgo is among them, every machine gets the crate `app`. */
export type Texts = Readonly<Record<string, string>>;

export function readTexts(texts: Texts): StacksReadResult {
  const all = Object.entries({ "envoys.vgo": '- {match: "*", crates: [app]}', ...texts });
  return readStacks(
    all.map(([path, text]) => ({ path, text })),
    "stacks",
  );
}

/** The refusals, or else the warnings, each as one line. */
export function remarksOn(texts: Texts): readonly string[] {
  const read = readTexts(texts);
  return read.ok ? read.warnings.map((one) => `warning ${warningText(one)}`) : read.problems.map(problemText);
}

/** The same for a crate whose variables serve many tests, each of which reads only some. */
export function remarksOnResources(texts: Texts): readonly string[] {
  return remarksOn(texts).filter((remark) => !remark.includes("Nothing in this crate reads"));
}

/** The policy as another bolt would serve it. Throws if it is refused. */
export function served(texts: Texts): LivePolicy {
  const read = readTexts(texts);
  if (!read.ok) throw new Error(read.problems.map(problemText).join("\n"));
  const policy = readOrThrow(decodePolicy(read.bytes));
  const fault = policyFault(policy);
  if (fault !== null) throw new Error(fault);
  return new LivePolicy(policy, 1, "");
}

/** What a release up to 0.7.0 stored for these files, whose crates name no edition. */
export function storedUnnamed(texts: Texts): Policy {
  const named = Object.entries(texts).map(
    ([path, text]) => [path, path.startsWith("configcrates/") ? `edition: 1\n${text}` : text] as const,
  );
  const { policy } = served(Object.fromEntries(named));
  return { ...policy, sources: policy.sources.map((one) => ({ ...one, text: texts[one.path] ?? one.text })) };
}

export function sentTo(live: LivePolicy, hostname: string): readonly Resource[] {
  return withoutMark(
    readOrThrow(decodeCatalog(required(live.catalogFor(hostname as Hostname), "no line matches").bytes)),
  );
}

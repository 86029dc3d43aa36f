/**
 * A mistake in sshd_config or sudoers can lock everybody out, so these files are checked even if their resource names
 * no check. The new file is refused only for a mistake: a line that sshd or visudo itself rejects. It is not refused if
 * the old file had a mistake too.
 */
import { Refused } from "../../../../adapters/os/refused.ts";
import type { ResourceContext } from "../context.ts";
import { removeCandidate, writeCandidate, type Rights } from "./entry.ts";
import { resultText } from "../commands/program-result.ts";

const timeoutS = 60;

export interface DefaultCheck {
  /** The files that the program reads. */
  readonly path: RegExp;
  /** The command that checks a file, whose path is appended. */
  readonly command: readonly [string, ...string[]];
  /** Matches the program's warnings about lines that it tolerates. */
  readonly harmless: RegExp;
}

const checks: readonly DefaultCheck[] = [
  {
    path: /^\/etc\/ssh\/sshd_config(?:\.d\/[^/.][^/]*\.conf)?$/u,
    command: ["sshd", "-t", "-f"],
    harmless: /[Dd]eprecated|Unsupported option|[Ii]gnor/u,
  },
  {
    path: /^\/etc\/sudoers(?:\.d\/[^/.]*[^/.~])?$/u,
    command: ["visudo", "-c", "-f"],
    harmless: /^Warning|unknown defaults entry|referenced but not defined|unused/u,
  },
];

/** The default check for a path. There is none under `--root`, where no program reads the file. */
export function defaultCheckOf(path: string, { tree }: ResourceContext): DefaultCheck | undefined {
  return tree.root === null ? checks.find((check) => check.path.test(path)) : undefined;
}

/** Throws `Refused` (CHECK_FAILED). A program that is missing, or fails for another reason, has no objection. */
export async function requireNoMistake(
  check: DefaultCheck,
  path: string,
  { content, rights }: { readonly content: Uint8Array; readonly rights: Rights },
  ctx: ResourceContext,
): Promise<void> {
  const candidate = ctx.tree.within(path, (at) => writeCandidate(at, content, rights));
  try {
    // A new line may be added before the resource that removes its predecessor runs, so a duplicate is tolerated then.
    const mayDouble = ctx.catalog.some((one) => one.kind === "line" && one.path === path && one.ensure === "absent");
    const [mistake] = (await mistakesIn(candidate, check, ctx)).filter(
      (one) => !(mayDouble && one.includes("already defined")),
    );
    // A broken file may be mended line by line.
    if (mistake === undefined || (await mistakesIn(path, check, ctx)).length > 0) return;
    const said = mistake.replace(candidate, () => path);
    const message = `${check.command[0]} does not accept the new file, so the old one stays: ${said}`;
    throw new Refused({ code: "CHECK_FAILED", message, value: `${check.command.join(" ")} %s` });
  } finally {
    ctx.tree.within(path, removeCandidate);
  }
}

async function mistakesIn(file: string, { command, harmless }: DefaultCheck, ctx: ResourceContext): Promise<string[]> {
  const result = await ctx.run([...command, file], { timeoutS });
  if (result.type === "canceled") {
    const message = `The check of the new file ${resultText(result)}, so the old one stays.`;
    throw new Refused({ code: "CHECK_FAILED", message, value: `${command.join(" ")} %s` });
  }
  if (result.type !== "exit" || result.code === 0) return [];
  // `FILE line 3: ...`, `FILE: line 3: ...` or `FILE:3:12: ...`; what it quotes of the file is no part of its remark.
  const isMistake = (line: string): boolean =>
    /^(?::? line |:)\d/u.test(line.split(file)[1] ?? "") &&
    !harmless.test(line.replace(file, "").replace(/(?:"|Bad configuration option).*?(?:"|$)/u, ""));
  return result.output.split(/[\r\n]+/u).filter(isMistake);
}

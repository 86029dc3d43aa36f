/** What users and groups share: they are changed by the machine's own tools, which lock and sync its tables. */
import { accountName } from "../../../core/policy/resource.ts";
import { Refused } from "../../../adapters/os/refused.ts";
import type { AccountKind } from "./accounts.ts";
import type { CheckResult, ResourceContext } from "./context.ts";
import { requireSuccess } from "./program-result.ts";

const timeoutS = 600;

export interface ToolCall {
  readonly tool: `${AccountKind}${"add" | "mod" | "del"}`;
  readonly options: readonly string[];
  readonly name: string;
}

/** The difference that one call removes. Throws `Refused` (NEEDS_ROOT), and its step ACCOUNT_FAILED. */
export function changeBy(
  { tool, options, name }: ToolCall,
  summary: string,
  ctx: ResourceContext,
): CheckResult & { type: "differs" } {
  if (process.geteuid?.() !== 0) {
    const message = "Only root changes users and groups; run vigo as root.";
    throw new Refused({ code: "NEEDS_ROOT", message, value: name });
  }
  const apply = async (): Promise<void> => {
    const result = await ctx.run([tool, ...options, "--", name], { timeoutS, isChange: true });
    ctx.accounts.forget();
    const isBusy = "output" in result && /used by process|logged in/u.test(result.output);
    const next = isBusy ? `ps -fu ${name}` : `getent ${tool.startsWith("user") ? "passwd" : "group"} ${name}`;
    requireSuccess(result, "ACCOUNT_FAILED", `${tool} did not do it`, name, next);
  };
  return { type: "differs", summary, apply };
}

/** Throws `Refused`: ACCOUNT_BAD, ACCOUNT_IN_ROOT. */
export function requireManageable(name: string, ctx: ResourceContext): void {
  if (!accountName.test(name)) {
    const message = "A name has up to 32 letters, digits, `_`, `-` and dots, and begins with a letter or `_`.";
    throw new Refused({ code: "ACCOUNT_BAD", message, value: name });
  }
  if (ctx.tree.root === null) return;
  const message = "Users and groups belong to the whole machine; they are not touched inside a root.";
  throw new Refused({ code: "ACCOUNT_IN_ROOT", message, value: name });
}

/** Throws `Refused` (ACCOUNT_CONFLICT) when the account has another number, or another account has this one. */
export async function requireNumber(
  { kind, name }: { readonly kind: AccountKind; readonly name: string },
  { wanted, current }: { readonly wanted: number | undefined; readonly current: number | undefined },
  ctx: ResourceContext,
): Promise<void> {
  if (wanted === undefined || wanted === current) return;
  const field = kind === "user" ? "uid" : "gid";
  if (current !== undefined) {
    const why = `Its ${field} is ${current} here, and with ${wanted} it would lose its files`;
    throw conflict(`${why}; leave \`${field}\` out, or renumber it and its files by hand.`, name);
  }
  const other = await ctx.accounts[kind](String(wanted));
  if (other !== null) throw conflict(`The ${field} ${wanted} belongs to ${other.name} here; give another one.`, name);
}

export function conflict(message: string, name: string): Refused {
  return new Refused({ code: "ACCOUNT_CONFLICT", message, value: name });
}

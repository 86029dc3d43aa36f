/**
 * The steps that follow the changes of many resources at once: systemd loads the changed unit files, and the stored
 * settings of the kernel get their order. They are taken before a program of the policy runs, which may rely on them,
 * and at the end of a run. As parts of those changes they are reported only if they fail, or if there was no such change.
 */
import type { ResourceOutcome } from "../../core/fleet-model/run.ts";
import type { Resource } from "../../core/policy/resource.ts";
import type { ResourceContext } from "./resources/context.ts";
import { checkSysctlOrder, sysctlOrderId } from "./resources/kernel/sysctl-order.ts";
import { refusalLine, refusalOf } from "./resources/resource-refusal.ts";
import { daemonReloadId } from "./resources/services/unit-files.ts";

export class FollowUps {
  readonly #ctx: ResourceContext;
  readonly #isDry: boolean;
  #settings: "untouched" | "changed" | "ordered" = "untouched";

  constructor(ctx: ResourceContext, isDry: boolean) {
    this.#ctx = ctx;
    this.#isDry = isDry;
  }

  onSettingsChanged(): void {
    this.#settings = "changed";
  }

  /** What fails here is tried again by `finish`, and reported then. */
  async before({ kind }: Resource): Promise<void> {
    if (kind !== "command" && kind !== "health") return;
    await this.#loadUnits();
    if (this.#settings === "changed") await this.#orderSettings();
  }

  async finish(): Promise<readonly ResourceOutcome[]> {
    return [...(await this.#loadUnits()), ...(await this.#orderSettings())];
  }

  async #loadUnits(): Promise<readonly ResourceOutcome[]> {
    try {
      if (!this.#isDry && this.#ctx.units.isLoadOwed) await this.#ctx.units.load();
      return [];
    } catch (caught) {
      return [failureOf(daemonReloadId, caught)];
    }
  }

  async #orderSettings(): Promise<readonly ResourceOutcome[]> {
    if (this.#settings === "changed") this.#settings = "ordered";
    try {
      const check = await checkSysctlOrder(this.#ctx);
      if (check.type === "ok") return [];
      if (!this.#isDry) await check.apply();
      return this.#settings === "untouched" ? [{ id: sysctlOrderId, result: "changed", detail: check.summary }] : [];
    } catch (caught) {
      return [failureOf(sysctlOrderId, caught)];
    }
  }
}

function failureOf(id: string, caught: unknown): ResourceOutcome {
  return { id, result: "failed", detail: refusalLine(refusalOf(id, caught)) };
}

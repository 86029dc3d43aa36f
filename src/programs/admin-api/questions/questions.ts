/** Answers the questions for which one request to the bolt is not enough: those about journals, history and runs. */
import type { RolloutJson } from "../../../adapters/status/rollout-json.ts";
import type { AdminAnswer, AdminRequest } from "../../../core/protocol/admin.ts";
import { haltCauseOf } from "../../../core/protocol/halt-cause.ts";
import type { AskBolt } from "../server-parts.ts";
import { unfilteredJson, type AnswerJson, type VerbAnswer } from "../verbs.ts";
import { JournalPages, searchNotes } from "./journal-pages.ts";
import { showRun } from "./newest-run.ts";
import { Publishers } from "./publishers.ts";

const types = ["journal-list", "config-history", "config-diff", "rollout-status", "run-show"] as const;
type Question = Extract<AdminRequest, { type: (typeof types)[number] }>;

export function isQuestion(request: AdminRequest): request is Question {
  return types.some((type) => type === request.type);
}

export class Questions {
  readonly #ask: AskBolt;
  readonly #pages: JournalPages;
  readonly #publishers: Publishers;

  constructor(ask: AskBolt) {
    this.#ask = ask;
    this.#pages = new JournalPages(ask);
    this.#publishers = new Publishers(ask);
  }

  async answer(user: string, request: Question): Promise<AnswerJson> {
    if (request.type === "run-show") return unfilteredJson(await showRun(request, user, this.#ask));
    if (request.type !== "journal-list") return this.#withPublishers(await this.#ask(user, request));
    const page = await this.#pages.read(request, user);
    const json = unfilteredJson(page);
    const notes = page.type === "journal-entries" ? searchNotes(request, page) : [];
    return json.answer === "journal" && notes.length > 0 ? { ...json, notes } : json;
  }

  /** Adds the persons to the versions that the answer to a publish lists. */
  async withPersons(answer: VerbAnswer<"config-publish">): Promise<VerbAnswer<"config-publish">> {
    const { withdraws, ridesAlong } = answer;
    return {
      ...answer,
      ...(withdraws && { withdraws: await this.#publishers.addTo(withdraws) }),
      ...(ridesAlong && { ridesAlong: await this.#publishers.addTo(ridesAlong) }),
    };
  }

  async #withPublishers(answer: AdminAnswer): Promise<AnswerJson> {
    const json = unfilteredJson(answer);
    if (json.answer === "policy-history") return { ...json, versions: await this.#publishers.addTo(json.versions) };
    if (json.answer === "rollout" && json.rollout !== null)
      return { ...json, rollout: await this.#withHistory(json.rollout) };
    if (json.answer !== "policy-changes") return json;
    const [version = json.version] = await this.#publishers.addTo([json.version]);
    return { ...json, version };
  }

  /** Adds who published and who halted it, and whether it was rolled back after its finish. */
  async #withHistory(rollout: RolloutJson): Promise<RolloutJson> {
    const { version, row, state } = rollout;
    const history = unfilteredJson(await this.#ask("journal", { type: "config-history" }));
    const versions = history.answer === "policy-history" ? history.versions : [];
    const [named] = await this.#publishers.addTo(versions.filter((one) => one.version === version && one.row === row));
    const halts = [];
    for (const halt of rollout.halts) {
      const by = haltCauseOf(halt) === "order" ? await this.#publishers.halterOf(halt) : null;
      halts.push(by === null ? halt : { ...halt, by });
    }
    const isWithdrawn = state === "finished" && named?.setbacks?.includes("withdrawn") === true;
    return { ...rollout, halts, by: named?.by ?? null, ...(isWithdrawn && { isWithdrawn }) };
  }
}

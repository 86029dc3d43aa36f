/** The database copies that a standby keeps, one for each primary, and the queries that its bolt runs on them. */
import { copiedRecords, keptStatus } from "../copy/keeper.ts";
import type { BoltId } from "../kernel/id.ts";
import type { CopiedEnvoysQuery, KeptStatus } from "../protocol/copy.ts";
import type { LoadPage, LoadQuery } from "../protocol/durable.ts";
import { KeeperDriver, type CopyContext } from "./keeper-driver.ts";

export class KeptCopies {
  readonly keepers: Map<BoltId, KeeperDriver> = new Map();
  readonly #ctx: CopyContext;
  readonly #lookups: { readonly query: CopiedEnvoysQuery; readonly done: (page: LoadPage) => void }[] = [];

  constructor(ctx: CopyContext) {
    this.#ctx = ctx;
  }

  /** Opens the copies of these primaries, and closes all others. */
  follow(primaries: readonly BoltId[]): void {
    for (const [primary, keeper] of this.keepers) {
      if (primaries.includes(primary)) continue;
      keeper.close();
      this.keepers.delete(primary);
    }
    for (const primary of primaries)
      if (!this.keepers.has(primary)) this.keepers.set(primary, new KeeperDriver(primary, this.#ctx));
  }

  lookUp(query: CopiedEnvoysQuery, done: (page: LoadPage) => void): void {
    this.#lookups.push({ query, done });
    this.answerLookups();
  }

  isOpening(): boolean {
    return [...this.keepers.values()].some(({ state }) => !state.isOpen && state.problem === null);
  }

  /** Answers the waiting lookups, once every copy has been opened or has failed to open. */
  answerLookups(): void {
    if (this.#lookups.length === 0 || this.isOpening()) return;
    const keepers = [...this.keepers];
    for (const { query, done } of this.#lookups.splice(0)) {
      const found = keepers.flatMap(([primary, { state }]) =>
        copiedRecords(state, query).map((record) => ({ primary, record })),
      );
      done({ type: "copied-envoys", found });
    }
  }

  load(primary: BoltId, query: LoadQuery, done: (page: LoadPage) => void): void {
    const records = this.keepers.get(primary)?.state.records;
    const none: LoadPage = { type: "unreadable" };
    if (records === undefined) return done(none);
    this.#ctx.copies.perform(primary, { type: "load", query }, (outcome) => {
      if (outcome.type !== "loaded") return done(none);
      if (outcome.page.type !== "runs") return done(outcome.page);
      const isForServed = "newestOnly" in query && query.newestOnly === true;
      const all = outcome.page.runs.flatMap(({ envoy }) => records.get(envoy) ?? []);
      const known = all.filter(({ state }) => !isForServed || state.type === "held");
      done({ ...outcome.page, hostnames: new Map(known.map(({ envoy, hostname }) => [envoy, hostname])) });
    });
  }

  tokensOf(primary: BoltId): LoadPage {
    const keeper = this.keepers.get(primary)?.state;
    return keeper === undefined || keeper.head === null
      ? { type: "unreadable" }
      : { type: "copied-tokens", value: keeper.tokens };
  }

  status(): KeptStatus[] {
    return [...this.keepers].map(([primary, { state }]) => keptStatus(primary, state));
  }

  /** A text for detecting changes of the status. It leaves out the position, which changes with each commit. */
  summary(): string {
    let text = "";
    for (const [primary, { state }] of this.keepers)
      text += `${primary} ${state.isOpen} ${state.head === null} ${state.isSeeding} ${state.problem?.code} `;
    return text;
  }
}

/** Gathers what the health checks need from a running bolt and its store, in vigosrv and in the simulator alike. */
import type { Bolt } from "../../core/bolt/bolt.ts";
import type { StorePort } from "../../core/driver/ports.ts";
import { extended } from "../../core/kernel/collections.ts";
import type { BoltId } from "../../core/kernel/id.ts";
import { toMs, type Micros } from "../../core/kernel/time.ts";
import { successorOf } from "../../core/roster/routing.ts";
import type { CheckInputs } from "./checks.ts";

/** How many offline envoys a finding names. */
const offlineNamed = 3;

export function boltInputs(bolt: Bolt, store: TimedStore): CheckInputs {
  const inputs = bolt.checkInputs();
  return extended(inputs, {
    newKeys: newKeysOf(inputs.accept ?? [], bolt),
    policyLines: bolt.policy?.policy.lines,
    offline: bolt.served.lastOffline(offlineNamed),
    enrollmentTokens: bolt.lastingTokens(),
    preview: bolt.previewOfPresent(),
    commitWaitMs: store.waitMs(),
  });
}

/** A bolt has a new key if it left with a successor, or if a member has joined under its name. */
function newKeysOf(accept: readonly string[], { roster }: Bolt): ReadonlyMap<string, string> {
  const newKeys = new Map<string, string>();
  for (const text of accept) {
    const { byId, members } = roster.view();
    const key = text.toLowerCase() as BoltId;
    const last = byId.get(successorOf(key, byId));
    const heir = members.find(({ id }) => id === last?.id) ?? members.find(({ name }) => name === last?.name);
    if (heir !== undefined && heir.id !== key) newKeys.set(key, heir.id);
  }
  return newKeys;
}

/** A store that knows how long its oldest commit has waited. A disk that hangs shows in nothing else. */
export class TimedStore implements StorePort {
  readonly #store: StorePort;
  readonly #now: () => Micros;
  /** When each waiting commit began, the oldest first; commits end in that order. */
  readonly #begun: Micros[] = [];

  constructor(store: StorePort, now: () => Micros) {
    this.#store = store;
    this.#now = now;
  }

  commit(...[writes, done]: Parameters<StorePort["commit"]>): void {
    this.#begun.push(this.#now());
    this.#store.commit(writes, (failure) => {
      this.#begun.shift();
      done(failure);
    });
  }

  load(...[query, done]: Parameters<StorePort["load"]>): void {
    this.#store.load(query, done);
  }

  /** 0 while no commit waits. */
  waitMs(): number {
    const [oldest] = this.#begun;
    return oldest === undefined ? 0 : toMs(this.#now()) - toMs(oldest);
  }
}

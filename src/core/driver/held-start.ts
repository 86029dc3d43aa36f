/**
 * The delayed start of a primary that first has to hear from its standby (SB-7). This decides which peers it connects
 * to meanwhile, and keeps the inputs that its bolt will get after the start.
 */
import type { Boot, Input, Keyring, CopyPlan } from "../bolt/machine.ts";
import { wallFloorOf } from "../bolt/wall-clock.ts";
import type { BoltId } from "../kernel/id.ts";
import { after, between, ofMs, toMs, type Micros } from "../kernel/time.ts";
import type { StandbyContact } from "./ports.ts";

const timeout = ofMs(10_000);
const heldMax = 64;

export class HeldStart {
  readonly hasDatabase: boolean;
  /** The latest wall time stored in the database. */
  readonly seenMs: number;
  /** When a server with `sync: none` starts without its standby. */
  readonly until: Micros;
  readonly standby: BoltId | null;
  readonly keyring: Keyring;
  /** The inputs from this server itself (operators, the clock), beginning with `start`. */
  readonly #own: Input[];
  /** What the last reload says of the pair. It is in force already. */
  #peers: Boot["config"]["peers"];
  /** A reading of the clock. Without one the bolt would go on from the time at which its process began. */
  #wall: readonly Input[] = [];
  /** For each connected peer, its `link` input and the messages since. */
  readonly #ofPeers = new Map<BoltId, Input[]>();
  /** For each connected peer, its last beacon and when that came. Without it the peer would look stale at the start. */
  readonly #beacons = new Map<BoltId, { readonly input: Extract<Input, { type: "message" }>; readonly at: Micros }>();

  constructor(boot: Boot, plan: CopyPlan, contact: StandbyContact | null, now: Micros) {
    this.#own = [{ type: "start", boot }];
    this.hasDatabase = boot.saved.rows.length > 0;
    this.seenMs = wallFloorOf(boot.saved.settings);
    this.until = after(now, timeout);
    const keyring = plan.keyring();
    const knows = (bolt: BoltId): boolean =>
      keyring.departed.has(bolt) || keyring.peers.some((one) => one.bolt === bolt);
    // A database that is lost, or older than the pair, does not know the standby (SB-24).
    const needsContact = contact !== null && !knows(contact.standby.bolt);
    this.standby = needsContact ? contact.standby.bolt : plan.standby;
    this.keyring = needsContact ? { ...keyring, genesis: contact.genesis, peers: [contact.standby] } : keyring;
  }

  /** Keeps an input until the start. Datagrams are dropped, since gossip repeats them anyway. */
  hold(input: Input, now: Micros): void {
    if (input.type === "link") {
      this.#beacons.delete(input.peer);
      if (input.up) this.#ofPeers.set(input.peer, [input]);
      else this.#ofPeers.delete(input.peer);
    } else if (input.type === "message") {
      const held = input.from === null ? undefined : this.#ofPeers.get(input.from);
      if (input.from === null || held === undefined) return;
      if (input.message.type === "beacon") this.#beacons.set(input.from, { input, at: now });
      else if (held.length < heldMax) held.push(input);
    } else if (input.type === "wall" && input.isTrusted === true) this.#own.push(input);
    else if (input.type === "wall") this.#wall = [input];
    else if (input.type === "request" && "admin" in input.request) {
      const { admin } = input.request;
      if (admin.type === "reconfigure") this.#peers = admin.settings.peers;
      if (admin.type === "reconfigure" || this.#own.length < heldMax) this.#own.push(input);
    }
  }

  inputs(now: Micros): readonly Input[] {
    const beacons = [...this.#beacons.values()].map(({ input, at }) => {
      return { ...input, heldMs: input.heldMs + Math.ceil(toMs(between(at, now))) };
    });
    const own = this.#own.map((input) => this.#confirmed(input));
    return [...own.toSpliced(1, 0, ...this.#wall), ...[...this.#ofPeers.values()].flat(), ...beacons];
  }

  /** A reload was answered when it came. An earlier one must not undo the `peers` of the last, even for a moment. */
  #confirmed(input: Input): Input {
    if (input.type !== "request" || !("admin" in input.request)) return input;
    const { admin } = input.request;
    if (admin.type !== "reconfigure") return input;
    const settings = { ...admin.settings, ...(this.#peers && { peers: this.#peers }) };
    return { ...input, request: { ...input.request, admin: { ...admin, settings, isConfirmed: true } } };
  }
}

/**
 * Describes the inputs, effects and messages of simulated bolts in a few words, for the HTML report. It shows no
 * contents or secrets. It also collects two lists to which the history of the run refers by index: the distinct texts,
 * and the topics. A topic is something that a reader can follow: a roster row, a bolt's heartbeats, a type of message.
 */
import type { Effect, Input } from "../../src/core/bolt/machine.ts";
import type { BoltId, EnvoyId, RowId } from "../../src/core/kernel/id.ts";
import type { Refusal } from "../../src/core/kernel/refusal.ts";
import { sanitizeForTerminal } from "../../src/core/kernel/text.ts";
import type { SignedBeacon } from "../../src/core/protocol/fleet.ts";
import { noteTexts } from "../../src/core/rooms/context.ts";
import type { Body, SignedRow } from "../../src/core/roster/row.ts";
import { nobody } from "../world/kinds.ts";
import type { SimWorld } from "../world/world.ts";
import type { Topic } from "./history.ts";
import { bodyText } from "../world/names.ts";

/** A notification, request or reply. */
export interface Content {
  readonly type: string;
  readonly row?: unknown;
  readonly rows?: unknown;
  readonly beacon?: SignedBeacon | null;
  readonly refusal?: Refusal | null;
}

export const rowTopicsMax = 2_000;

export class Wording {
  readonly texts: string[] = [];
  readonly topics: Topic[] = [];
  hasLeftOutRows = false;
  readonly #world: SimWorld;
  readonly #texts = new Map<string, number>();
  readonly #topics = new Map<string, number>();
  readonly #hostnames = new Map<EnvoyId, { readonly hostname: string }>();
  #rowTopics = 0;

  constructor(world: SimWorld) {
    this.#world = world;
  }

  /** The index of a text in `texts`, to which a new one is added with names in place of its keys. */
  intern(text: string): number {
    const known = this.#texts.get(text);
    if (known !== undefined) return known;
    this.#texts.set(text, this.texts.length);
    const named = text.replaceAll(/\b[0-9a-f]{64}\b/gu, (key) => this.#keyText(key));
    return this.texts.push(sanitizeForTerminal(named, 1_000)) - 1;
  }

  /** The index of a row's topic; null for a new row beyond `rowTopicsMax`. */
  rowTopic(row: SignedRow): number | null {
    const { id, origin, body } = row.message;
    if (!this.#topics.has(id)) {
      if (this.#rowTopics === rowTopicsMax) {
        this.hasLeftOutRows = true;
        return null;
      }
      this.#rowTopics++;
    }
    return this.#topic(id, "row", origin, () => this.#rowText(row), body);
  }

  heartbeatTopic(author: BoltId): number {
    return this.#topic(author, "heartbeats", author, () => `heartbeats of ${this.#name(author)}`);
  }

  topicsOf(content: Content): number[] {
    const { type, beacon } = content;
    if (beacon !== undefined && beacon !== null) return [this.heartbeatTopic(beacon.message.author)];
    const rows = rowsOf(content).flatMap((row) => this.rowTopic(row) ?? []);
    return [this.#topic(type, "messages", null, () => `"${type}" messages`), ...rows];
  }

  contentText(content: Content): string {
    const { type, beacon, refusal } = content;
    if (refusal !== undefined && refusal !== null) return `${type} ${refusal.code} (${refusal.message})`;
    if (beacon !== undefined && beacon !== null) return `heartbeat of ${this.#name(beacon.message.author)}`;
    const [first, ...more] = rowsOf(content);
    if (first === undefined) return type;
    if (type === "row") return this.#rowText(first);
    return `${type} with ${more.length === 0 ? this.#rowText(first) : `${more.length + 1} rows`}`;
  }

  hostname(envoy: EnvoyId): string {
    if (!this.#hostnames.has(envoy)) for (const one of this.#world.envoys) this.#hostnames.set(one.id, one);
    return this.#hostnames.get(envoy)?.hostname ?? envoy.slice(0, 10);
  }

  /** An input as a phrase that follows the name of its bolt. */
  inputText(input: Input): string {
    switch (input.type) {
      case "message":
        return `gets ${this.contentText(input.message)} ${this.#sender(input.from)}`;
      case "request": {
        const { from, request } = input;
        if ("admin" in request) return `gets the order ${request.admin.type}`;
        const what = "peer" in request ? this.contentText(request.peer) : request.agent.type;
        if (from.type === "envoy") return `gets ${what} from agent ${this.hostname(from.envoy)}`;
        return `gets request ${what} ${from.type === "bolt" ? this.#sender(from.bolt) : "at its join port"}`;
      }
      case "reply":
        return input.outcome.ok
          ? `gets reply ${this.contentText(input.outcome.reply)}`
          : `gets no reply: ${input.outcome.why}`;
      case "link":
        return `${input.up ? "has a" : "loses its"} stream to ${this.#name(input.peer)}: ${input.why}`;
      case "store-failed":
        return `cannot write to its disk: ${input.why}`;
      default:
        return plainInputs[input.type] ?? `is told: ${input.type}`;
    }
  }

  effectText(effect: Effect): string {
    switch (effect.type) {
      case "multicast":
        return `multicasts ${this.contentText(effect.message)}`;
      case "tell":
        return `sends ${this.contentText(effect.message)} to ${this.#name(effect.to)}`;
      case "beacon":
        return "sends its heartbeat";
      case "call":
        return `asks ${"bolt" in effect.to ? this.#name(effect.to.bolt) : effect.to.url}: ${effect.request.type}`;
      case "respond":
        return `answers ${this.contentText(effect.answer)}`;
      case "store":
        return `writes ${[...new Set([...effect.writes, ...effect.drafts].map(({ type }) => type))].join(", ")}`;
      case "push":
        return `pushes to agent ${this.hostname(effect.to)}`;
      case "note": {
        const { what, about, detail } = effect.note;
        const subject = about === undefined ? "" : ` (${this.#name(about)})`;
        return `notes ${noteTexts[what]}${subject}${detail === undefined ? "" : `: ${detail}`}`;
      }
      default:
        return plainEffects[effect.type] ?? effect.type;
    }
  }

  #topic(key: string, kind: Topic["kind"], by: BoltId | null, text: () => string, body?: Body): number {
    const known = this.#topics.get(key);
    if (known !== undefined) return known;
    this.#topics.set(key, this.topics.length);
    const author = by === null ? nobody : (this.#world.byId(by)?.index ?? nobody);
    const version = body?.kind === "policy" ? { version: body.version } : {};
    return this.topics.push({ kind, author, ...version, text: sanitizeForTerminal(text()) }) - 1;
  }

  #name(bolt: BoltId): string {
    return this.#world.byId(bolt)?.name ?? bolt.slice(0, 10);
  }

  /** The bolt, row or machine of a key, or its first digits. The world still grows, so `namerOf` would be out of date. */
  #keyText(key: string): string {
    const { processes } = this.#world;
    const bolt = processes.find(({ id }) => id === key);
    if (bolt !== undefined) return bolt.name;
    const [row] = processes.flatMap((process) => process.bolt()?.roster.get(key as RowId) ?? []);
    return row === undefined ? this.hostname(key as EnvoyId) : this.#rowText(row);
  }

  #sender(bolt: BoltId | null): string {
    return bolt === null ? "by multicast" : `from ${this.#name(bolt)}`;
  }

  #rowText({ message: { body, origin, id } }: SignedRow): string {
    return `${bodyText(body, (bolt) => this.#name(bolt))} (row ${id.slice(0, 6)} by ${this.#name(origin)})`;
  }
}

const plainInputs: Partial<Record<Input["type"], string>> = {
  start: "starts",
  stop: "is told to stop",
  wall: "reads its clock",
  due: "wakes at a timer",
  stored: "has written to its disk",
  loaded: "has read from its disk",
  computed: "has worked on a large policy",
  drawn: "has a new key",
  foreign: "hears another spanner",
};
const plainEffects: Partial<Record<Effect["type"], string>> = {
  load: "reads its disk",
  compute: "works on a large policy",
  draw: "makes a key",
  verify: "checks a signature",
  file: "uses its file store",
  stopped: "exits",
};

/**
 * The signed roster rows in a message. Some messages have ids, counts or rows of the fleet in fields of the same names.
 */
function rowsOf({ row, rows }: Content): SignedRow[] {
  return [row, rows].flat().filter((one): one is SignedRow => one instanceof Object && "signature" in one);
}

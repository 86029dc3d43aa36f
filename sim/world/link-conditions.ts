/**
 * The current conditions of each directed link: the sum of all active rules. A link's state is computed at its first
 * use after a change of rules, so a quiet network costs one look-up for each message.
 */

/** One direction of a line with a bandwidth. All links that name the same object share it. */
export interface Line {
  /** Such as `from europe to asia`. */
  readonly name: string;
  readonly bytesPerS: number;
  /** The longest wait in its queue. */
  readonly queueUs: number;
}

/** An effect on the links from the bolts `from` to the bolts `to`; null means every bolt. */
export interface LinkRule {
  readonly from: ReadonlySet<number> | null;
  readonly to: ReadonlySet<number> | null;
  /** Called for each message that it affects. */
  readonly onStrike?: (() => void) | undefined;
  readonly effect:
    /** Nothing of this kind gets through: `multicast` leaves streams alone, and `streams` leaves multicast alone. */
    | { readonly type: "cut"; readonly carries: "all" | "multicast" | "streams" }
    /** A datagram is lost, and the next `burst` ones with it. A lost segment of a stream is sent again. */
    | { readonly type: "loss"; readonly perMillion: number; readonly burst: number; readonly multicastOnly: boolean }
    | { readonly type: "delay"; readonly minUs: number; readonly maxUs: number }
    /** The link crosses this line. Only a permanent rule may say so. */
    | { readonly type: "line"; readonly line: Line }
    | { readonly type: "duplicate"; readonly perMillion: number }
    /** A datagram is delayed by up to `byUs`, so that others overtake it. */
    | { readonly type: "reorder"; readonly perMillion: number; readonly byUs: number }
    /** One bit of a datagram flips. */
    | { readonly type: "corrupt"; readonly perMillion: number }
    /** One bit of a message on a stream flips. */
    | { readonly type: "stream-corrupt"; readonly perMillion: number; readonly where: "network" | "memory" }
    /** New connections reach another bolt, or with null something that is no bolt. */
    | { readonly type: "misdirect"; readonly answeredBy: number | null }
    /** Datagrams above so many bytes are dropped. */
    | { readonly type: "mtu"; readonly bytes: number };
}

/** The combined effect of all rules on one link. */
export interface LinkState {
  readonly cutsMulticast: boolean;
  readonly cutsStreams: boolean;
  readonly datagramLossPerMillion: number;
  readonly streamLossPerMillion: number;
  readonly burst: number;
  readonly minUs: number;
  readonly spanUs: number;
  /** The lines with a bandwidth that it crosses; without any it is infinitely wide. */
  readonly lines: readonly Line[];
  readonly duplicatePerMillion: number;
  readonly reorderPerMillion: number;
  readonly reorderUs: number;
  readonly corruptPerMillion: number;
  readonly streamCorruptPerMillion: number;
  readonly badMemoryPerMillion: number;
  /** Who answers at the address of the link's far end. */
  readonly answeredBy: number | null;
  readonly mtuBytes: number;
}

/** The most bolts and sites in one world. A link is keyed by `from * boltsMax + to`. */
export const boltsMax = 1_024;

export class LinkConditions {
  /** How many rules of faults have been added. */
  #added = 0;
  /** Whether any link has a bandwidth. */
  hasLines = false;
  /** The names of the ends that are sites of machines, and no bolts. */
  readonly sites = new Map<number, string>();
  readonly #rules = new Map<number, LinkRule>();
  readonly #permanent: LinkRule[] = [];
  readonly #links = new Map<number, LinkState>();
  /** The rules of faults on each link, found at its first strike after a change. */
  readonly #rulesOn = new Map<number, readonly LinkRule[]>();
  #baseMinUs: number;
  #baseMaxUs: number;

  constructor(baseMinUs: number, baseMaxUs: number) {
    this.#baseMinUs = baseMinUs;
    this.#baseMaxUs = baseMaxUs;
  }

  /** Adds a rule. Returns its number for `remove`. */
  add(rule: LinkRule): number {
    const number = ++this.#added;
    this.#rules.set(number, rule);
    this.#forgetLinks();
    return number;
  }

  /** Adds a rule that `clear` does not remove. */
  addPermanent(rule: LinkRule): void {
    this.#permanent.push(rule);
    this.hasLines ||= rule.effect.type === "line";
    this.#forgetLinks();
  }

  remove(number: number): void {
    this.#rules.delete(number);
    this.#forgetLinks();
  }

  clear(): void {
    this.#rules.clear();
    this.#forgetLinks();
  }

  hasFaults(): boolean {
    return this.#rules.size > 0;
  }

  /** The rules of faults that are in force. */
  rules(): LinkRule[] {
    return [...this.#rules.values()];
  }

  /** The link from one bolt to another. */
  link(from: number, to: number): LinkState {
    const key = from * boltsMax + to;
    const held = this.#links.get(key);
    if (held !== undefined) return held;
    const made = this.#sum(from, to);
    this.#links.set(key, made);
    return made;
  }

  /** The mean round trip between two ends, without waits in queues, µs. */
  roundTripUs(a: number, b: number): number {
    const there = this.link(a, b);
    const back = this.link(b, a);
    return there.minUs + back.minUs + Math.round((there.spanUs + back.spanUs) / 2);
  }

  /** Tells the faults with this effect on a link that they have struck a datagram, or a message of a stream. */
  strike(from: number, to: number, type: LinkRule["effect"]["type"], carrier: Carrier = "streams"): void {
    if (this.#rules.size === 0) return;
    const key = from * boltsMax + to;
    let rules = this.#rulesOn.get(key);
    if (rules === undefined) this.#rulesOn.set(key, (rules = this.rules().filter((rule) => holdsOn(rule, from, to))));
    for (const { effect, onStrike } of rules) if (effect.type === type && reaches(effect, carrier)) onStrike?.();
  }

  /** Whether a cut in either direction keeps two bolts from connecting, which counts as a strike. */
  blocksConnection(a: number, b: number): boolean {
    this.strike(a, b, "cut");
    this.strike(b, a, "cut");
    return this.link(a, b).cutsStreams || this.link(b, a).cutsStreams;
  }

  #forgetLinks(): void {
    this.#links.clear();
    this.#rulesOn.clear();
  }

  #sum(from: number, to: number): LinkState {
    const sum = {
      cutsMulticast: false,
      cutsStreams: false,
      datagramLossPerMillion: 0,
      streamLossPerMillion: 0,
      burst: 0,
      minUs: this.#baseMinUs,
      spanUs: this.#baseMaxUs - this.#baseMinUs,
      lines: [] as readonly Line[],
      duplicatePerMillion: 0,
      reorderPerMillion: 0,
      reorderUs: 0,
      corruptPerMillion: 0,
      streamCorruptPerMillion: 0,
      badMemoryPerMillion: 0,
      answeredBy: to as number | null,
      mtuBytes: Infinity,
    };
    for (const rule of [...this.#permanent, ...this.#rules.values()]) {
      if (holdsOn(rule, from, to)) apply(rule.effect, sum);
    }
    return sum;
  }
}

type Carrier = "multicast" | "streams";

function reaches(effect: LinkRule["effect"], carrier: Carrier): boolean {
  if (effect.type === "cut") return effect.carries === "all" || effect.carries === carrier;
  return effect.type !== "loss" || !effect.multicastOnly || carrier === "multicast";
}

type Mutable = { -readonly [Key in keyof LinkState]: LinkState[Key] };

/** Rules with this effect on all links between two different sets. */
export function betweenAll(sets: readonly ReadonlySet<number>[], effect: LinkRule["effect"]): LinkRule[] {
  return sets.flatMap((from) => sets.filter((to) => to !== from).map((to) => ({ from, to, effect })));
}

export function holdsOn(rule: LinkRule, from: number, to: number): boolean {
  return (rule.from === null || rule.from.has(from)) && (rule.to === null || rule.to.has(to));
}

function apply(effect: LinkRule["effect"], sum: Mutable): void {
  switch (effect.type) {
    case "cut":
      if (effect.carries !== "streams") sum.cutsMulticast = true;
      if (effect.carries !== "multicast") sum.cutsStreams = true;
      return;
    case "loss":
      sum.datagramLossPerMillion = combined(sum.datagramLossPerMillion, effect.perMillion);
      if (!effect.multicastOnly) sum.streamLossPerMillion = combined(sum.streamLossPerMillion, effect.perMillion);
      sum.burst = Math.max(sum.burst, effect.burst);
      return;
    case "delay":
      sum.minUs += effect.minUs;
      sum.spanUs += effect.maxUs - effect.minUs;
      return;
    case "line":
      sum.lines = [...sum.lines, effect.line];
      return;
    case "duplicate":
      sum.duplicatePerMillion = combined(sum.duplicatePerMillion, effect.perMillion);
      return;
    case "reorder":
      sum.reorderPerMillion = combined(sum.reorderPerMillion, effect.perMillion);
      sum.reorderUs = Math.max(sum.reorderUs, effect.byUs);
      return;
    case "corrupt":
      sum.corruptPerMillion = combined(sum.corruptPerMillion, effect.perMillion);
      return;
    case "stream-corrupt": {
      const share = effect.where === "network" ? "streamCorruptPerMillion" : "badMemoryPerMillion";
      sum[share] = combined(sum[share], effect.perMillion);
      return;
    }
    case "misdirect":
      sum.answeredBy = effect.answeredBy;
      return;
    case "mtu":
      sum.mtuBytes = Math.min(sum.mtuBytes, effect.bytes);
      return;
  }
}

/** The chance in a million that at least one of two independent things happens. */
function combined(a: number, b: number): number {
  return Math.round(a + b - (a * b) / 1_000_000);
}

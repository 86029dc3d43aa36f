/**
 * The state of the playground. The text of the scenario is the only truth: typing, clicks, the seed and links all
 * change the text, and each text is played from its beginning.
 */
import { batch, signal } from "@preact/signals";
import type { Refusal } from "../../../src/core/kernel/refusal.ts";
import { momentIn, readAddress, writeAddress } from "../../report/viewer/address.tsx";
import { Clock } from "../../report/viewer/clock.tsx";
import { pack, unpack } from "../../report/viewer/packed.tsx";
import { applyClick, momentAfterClick, type Click } from "../clicks.ts";
import { textMax, type Exhibit, type Outcome, type Played, type Preview } from "../protocol.ts";
import { valueAt, withKey } from "../yaml-edits.ts";
import type { Runner } from "./runner.tsx";
import { splitLines } from "../../../src/core/kernel/text.ts";

/** How long typing has to rest before the text is played. */
const typingMs = 400;

const damagedLink: Refusal = {
  code: "SCENARIO_INVALID",
  message: "The scenario in this link is cut short, damaged or too long.",
  next: "ask for the whole link or the saved file, or choose a scenario of the gallery",
};

type Ending = Outcome | { readonly type: "stopped" };

/** Where the clock goes once the text has been played. */
interface Cue {
  readonly atUs: number;
  readonly plays: boolean;
  /** Where the clock was left. If the user has moved it meanwhile, it stays there. */
  readonly pausedUs: number;
}

export class Session {
  readonly clock = new Clock();
  readonly text = signal("");
  /** What became of the present text; null while that is not known yet. */
  readonly outcome = signal<Ending | null>(null);
  /** The run in the picture. It stays while the text has a mistake. */
  readonly shown = signal<Played | Preview | null>(null);
  readonly exhibits: readonly Exhibit[];
  readonly runner: Runner;
  #cue: Cue | null = null;
  /** A click needs the run of the present text, so those that come sooner wait for it. */
  #clicks: { readonly click: Click; readonly nowUs: number }[] = [];
  /** Whether the picture still shows the scenario that was open before. */
  #isOpening = false;
  #typingTimer: number | undefined;
  /** A text as fields of the address. Null while the address is the user's: it is being read, or it is damaged. */
  #address: { readonly text: string; readonly fields: Promise<Record<string, string>> } | null = null;

  constructor(exhibits: readonly Exhibit[], runner: Runner) {
    this.exhibits = exhibits.map((exhibit) => ({ ...exhibit, text: asInEditor(exhibit.text) }));
    this.runner = runner;
    this.clock.textUs.subscribe(() => void this.#writeAddress());
  }

  /** Opens what the address names, or else the first scenario of the gallery. */
  async openAddress(): Promise<void> {
    const address = readAddress();
    const packed = address.get("scenario");
    this.#address = null;
    const text = packed === null ? this.exhibits[0]?.text : await unpack(packed, 10 * textMax).catch(() => undefined);
    // Back and Forward can be quicker than unpacking.
    if (readAddress().get("scenario") !== packed) return;
    if (text === undefined) {
      this.#isOpening = true;
      return this.#abandon({ type: "refused", refusal: damagedLink });
    }
    const seed = address.get("seed") ?? "";
    const isOther = /^\d+$/u.test(seed) && Number(seed) !== seedIn(text);
    this.open(isOther ? withKey(asInEditor(text), [], "seed", Number(seed)) : text, momentIn(address));
  }

  /** Shows another scenario. Without a moment, it plays from its beginning. */
  open(text: string, atUs: number | null = null): void {
    this.#clicks = [];
    const plays = atUs === null && !matchMedia("(prefers-reduced-motion: reduce)").matches;
    this.#isOpening = true;
    this.#setCue(atUs ?? 0, plays);
    this.#replace(asInEditor(text));
  }

  onTyped(text: string): void {
    this.#clicks = [];
    this.text.value = text;
    this.outcome.value = null;
    clearTimeout(this.#typingTimer);
    this.#typingTimer = window.setTimeout(() => this.run(), typingMs);
  }

  setSeed(seed: number): void {
    this.#replace(withKey(this.text.value, [], "seed", seed));
  }

  nextSeed(): void {
    this.setSeed(seedIn(this.text.value) + 1);
  }

  click(click: Click): void {
    const outcome = this.outcome.value;
    if (this.#isOpening || (outcome !== null && outcome.type !== "played")) return;
    const { atUs: nowUs, plays } = this.#destination();
    this.#clicks.push({ click, nowUs });
    // A click makes the run longer, so a clock that has run out goes on.
    this.#setCue(momentAfterClick(nowUs), plays || nowUs === this.shown.value?.history.untilUs);
    if (outcome !== null) this.#onOutcome(outcome);
  }

  run(): void {
    clearTimeout(this.#typingTimer);
    const text = this.text.value;
    this.outcome.value = null;
    this.runner.play(text, (news) => {
      if (text === this.text.value)
        batch(() => (news.type === "preview" ? this.#onPreview(news) : this.#onOutcome(news)));
    });
    void this.link();
  }

  stop(): void {
    this.#abandon({ type: "stopped" });
    void this.link();
  }

  /** Brings the address up to date, and returns it. */
  link(): Promise<string> {
    const text = this.text.value;
    if (this.#address?.text !== text)
      this.#address = { text, fields: pack(text).then((scenario) => ({ seed: String(seedIn(text)), scenario })) };
    return this.#writeAddress();
  }

  async #writeAddress(): Promise<string> {
    const address = this.#address;
    const fields = await address?.fields;
    if (fields === undefined) return location.href;
    return address === this.#address ? writeAddress(this.#destination().atUs, fields) : this.#writeAddress();
  }

  #abandon(ending: Ending): void {
    clearTimeout(this.#typingTimer);
    this.runner.stop();
    this.#onOutcome(ending);
  }

  #setCue(atUs: number, plays: boolean): void {
    this.clock.pause();
    this.#cue = { atUs, plays, pausedUs: this.clock.atUs.value };
  }

  #destination(): Omit<Cue, "pausedUs"> {
    const atUs = this.clock.atUs.value;
    return this.#cue?.pausedUs === atUs ? this.#cue : { atUs, plays: this.clock.isPlaying.value };
  }

  #replace(text: string): void {
    this.text.value = text;
    this.run();
  }

  #onOutcome(outcome: Ending): void {
    this.outcome.value = outcome;
    if (outcome.type !== "played") {
      this.#clicks = [];
      if (this.#lacksWholeRun()) this.shown.value = null;
      return;
    }
    const next = this.#clicks.shift();
    if (next !== undefined) return this.#replace(applyClick(this.text.value, outcome.history, next.nowUs, next.click));
    this.#show(outcome);
  }

  /** After an edit, the whole earlier run is a better picture than the beginning of the new one. */
  #onPreview(preview: Preview): void {
    const reachesMoment = this.#destination().atUs <= preview.knownUs;
    if (this.#lacksWholeRun() && reachesMoment && this.#clicks.length === 0) this.#show(preview);
  }

  #lacksWholeRun(): boolean {
    return this.#isOpening || this.shown.value?.type === "preview";
  }

  #show(run: Played | Preview): void {
    const { atUs, plays } = this.#destination();
    this.#cue = null;
    this.#isOpening = false;
    this.shown.value = run;
    this.clock.limitTo(run.history, atUs, run.type === "preview" ? run.knownUs : Infinity);
    if (plays) this.clock.play();
  }
}

/** A scenario without a seed is played with 1. */
function seedIn(text: string): number {
  const seed = text.includes("seed") ? valueAt(text, ["seed"]) : undefined;
  return typeof seed === "number" ? seed : 1;
}

/** The editor knows one kind of line break. */
function asInEditor(text: string): string {
  return splitLines(text).join("\n");
}

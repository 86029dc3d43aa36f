/**
 * The state of the playground. The text of the scenario is the only truth: typing, clicks, the seed and links all
 * change the text, and each text is played from its beginning.
 */
import { batch, signal } from "@preact/signals";
import type { Refusal } from "../../../src/core/kernel/refusal.ts";
import { momentIn, readAddress, writeAddress } from "../../report/viewer/address.tsx";
import { Clock } from "../../report/viewer/clock.tsx";
import { pack, unpack } from "../../report/viewer/packed.tsx";
import { applyClick, type Click } from "../clicks.ts";
import { textMax, type Exhibit, type Outcome, type Played } from "../protocol.ts";
import { valueAt, withKey } from "../yaml-edits.ts";
import type { Runner } from "./runner.tsx";

/** How long typing has to rest before the text is played. */
const typingMs = 400;

const damagedLink: Refusal = {
  code: "SCENARIO_INVALID",
  message: "The scenario in this link is cut short, damaged or too long.",
  next: "ask for the whole link or the saved file, or choose a scenario of the gallery",
};

/** Where the clock goes once the text has been played. */
interface Cue {
  readonly atUs: number;
  readonly plays: boolean;
}

export class Session {
  readonly clock = new Clock();
  readonly text = signal("");
  /** What became of the present text; null while that is not known yet. */
  readonly outcome = signal<Outcome | { readonly type: "stopped" } | null>(null);
  /** The run in the picture. It stays while the text has a mistake. */
  readonly shown = signal<Played | null>(null);
  readonly exhibits: readonly Exhibit[];
  readonly runner: Runner;
  #cue: Cue | null = null;
  /** A click needs the run of the present text, so those that come sooner wait for it. */
  #clicks: Click[] = [];
  #typingTimer: number | undefined;
  /** The present text, as fields of the address. */
  #fields: Promise<Record<string, string>> | null = null;

  constructor(exhibits: readonly Exhibit[], runner: Runner) {
    this.exhibits = exhibits.map((exhibit) => ({ ...exhibit, text: asInEditor(exhibit.text) }));
    this.runner = runner;
    this.clock.textUs.subscribe(() => void this.link());
  }

  /** Opens what the address names, or else the first scenario of the gallery. */
  async openAddress(): Promise<void> {
    const address = readAddress();
    const packed = address.get("scenario");
    this.#fields = null;
    const text = packed === null ? this.exhibits[0]?.text : await unpack(packed, 10 * textMax).catch(() => undefined);
    if (text === undefined) {
      this.stop();
      this.shown.value = null;
      this.outcome.value = { type: "refused", refusal: damagedLink };
      return;
    }
    const seed = address.get("seed") ?? "";
    const isOther = /^\d+$/u.test(seed) && Number(seed) !== seedIn(text);
    this.open(isOther ? withKey(asInEditor(text), [], "seed", Number(seed)) : text, momentIn(address));
  }

  /** Shows another scenario. Without a moment, it plays from its beginning. */
  open(text: string, atUs: number | null = null): void {
    this.#clicks = [];
    const plays = atUs === null && !matchMedia("(prefers-reduced-motion: reduce)").matches;
    this.#replace(asInEditor(text), { atUs: atUs ?? 0, plays });
  }

  onTyped(text: string): void {
    this.#clicks = [];
    this.text.value = text;
    this.outcome.value = null;
    clearTimeout(this.#typingTimer);
    this.#typingTimer = window.setTimeout(() => this.run(), typingMs);
  }

  setSeed(seed: number): void {
    this.#replace(withKey(this.text.value, [], "seed", seed), this.#cue);
  }

  nextSeed(): void {
    this.setSeed(seedIn(this.text.value) + 1);
  }

  click(click: Click): void {
    const outcome = this.outcome.value;
    if (outcome === null) this.#clicks.push(click);
    if (outcome?.type !== "played") return;
    const { text, atUs } = applyClick(this.text.value, outcome.history, this.clock.atUs.value, click);
    this.#replace(text, { atUs, plays: this.clock.isPlaying.value });
  }

  run(): void {
    clearTimeout(this.#typingTimer);
    const text = this.text.value;
    this.outcome.value = null;
    this.runner.play(text, (outcome) => text === this.text.value && batch(() => this.#onOutcome(outcome)));
    this.#fields = pack(text).then((scenario) => ({ seed: String(seedIn(text)), scenario }));
    void this.link();
  }

  stop(): void {
    clearTimeout(this.#typingTimer);
    this.#clicks = [];
    this.runner.stop();
    this.outcome.value = { type: "stopped" };
  }

  /** Brings the address up to date, and returns it. */
  async link(): Promise<string> {
    const packing = this.#fields;
    const fields = await packing;
    if (fields === null || packing !== this.#fields) return location.href;
    return writeAddress(this.#cue?.atUs ?? this.clock.atUs.peek(), fields);
  }

  #replace(text: string, cue: Cue | null): void {
    this.#cue = cue;
    if (cue !== null) this.clock.pause();
    this.text.value = text;
    this.run();
  }

  #onOutcome(outcome: Outcome): void {
    this.outcome.value = outcome;
    if (outcome.type !== "played") {
      this.#clicks = [];
      return;
    }
    this.shown.value = outcome;
    this.clock.limitTo(outcome.history, this.#cue?.atUs);
    if (this.#cue?.plays === true) this.clock.play();
    this.#cue = null;
    const click = this.#clicks.shift();
    if (click !== undefined) this.click(click);
  }
}

/** A scenario without a seed is played with 1. */
function seedIn(text: string): number {
  const seed = text.length <= textMax && text.includes("seed") ? valueAt(text, ["seed"]) : undefined;
  return typeof seed === "number" ? seed : 1;
}

/** The editor knows one kind of line break, and no byte order mark. */
function asInEditor(text: string): string {
  return text.replace(/^\uFEFF/u, "").replaceAll(/\r\n?/gu, "\n");
}

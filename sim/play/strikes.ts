/** Counts what each fault of a run has struck, and says it in words. A fault that struck nothing has tested nothing. */
import { durationText } from "../../src/adapters/yaml/units.ts";
import type { Fault } from "../scenario/fault-forms.ts";

/** Adds to the count of one fault; one unless given. */
export type Strike = (count?: number) => void;

export interface FaultCount {
  readonly fault: Fault["fault"];
  readonly atUs: number;
  readonly struck: number;
  /** Such as `partition at 30s: blocked 84 messages`. */
  readonly text: string;
}

/** What each kind counts; null for those that only prepare or end another fault. */
const deeds: Readonly<Record<Fault["fault"], `${string} # ${string}` | null>> = {
  partition: "blocked # message(s)",
  isolate: "blocked # message(s)",
  "one-way": "blocked # message(s)",
  bridge: "blocked # message(s)",
  ring: "blocked # message(s)",
  flapping: "blocked # message(s)",
  swizzle: "blocked # message(s)",
  "multicast-cut": "dropped # datagram(s)",
  "stream-cut": "blocked # message(s)",
  loss: "dropped # packet(s)",
  delay: "delayed # message(s)",
  duplicate: "duplicated # datagram(s)",
  reorder: "held back # datagram(s)",
  corrupt: "damaged # datagram(s)",
  "stream-corrupt": "damaged # message(s)",
  misdirect: "misdirected # call(s)",
  mtu: "dropped # datagram(s)",
  replay: "sent # datagram(s)",
  noise: "sent # datagram(s)",
  crash: "killed # process(es)",
  "power-cut": "killed # process(es)",
  "crash-at-effect": "killed # process(es)",
  "crash-at-write": "killed # process(es)",
  "crash-loop": "killed # process(es)",
  restart: "restarted # server(s)",
  stop: "stopped # process(es)",
  pause: "suspended # process(es)",
  slow: "slowed # piece(s) of work",
  "clock-jump": "changed # clock(s)",
  "clock-drift": "changed # clock(s)",
  "clock-freeze": "stopped # clock(s)",
  "disk-full": "failed # write(s)",
  "disk-read-only": "failed # write(s)",
  "disk-fsync": "failed # write(s)",
  "disk-slow": "delayed # sync(s)",
  "disk-rot": "damaged # record(s) or file(s)",
  "disk-lose-tail": "lost # commit(s)",
  "old-image": "replaced # disk(s)",
  wipe: "emptied # disk(s)",
  "lose-disk": "emptied # disk(s)",
  "copy-full": "failed # write(s)",
  "copy-old-image": "replaced the copies of # standby(s)",
  "copy-rot": "damaged # copied database(s)",
  "copy-lose-tail": "lost # commit(s)",
  flood: "wrote # row(s)",
  clone: "cloned # server(s)",
  thief: "cloned # server(s)",
  move: "moved # server(s)",
  "take-address": "moved # server(s)",
  "swap-addresses": "moved # server(s)",
  "certificate-ends": "replaced # certificate(s)",
  "new-tls-key": "replaced # certificate(s)",
  "agent-leave": "shut down # machine(s)",
  "agent-crash": "killed # agent(s)",
  "agent-crash-at-write": "killed # agent(s)",
  "agent-crash-loop": "restarted # agent(s)",
  "agent-restart": "restarted # agent(s)",
  "agent-clone": "cloned # machine(s)",
  "agent-rename": "renamed # machine(s)",
  "agent-deaf": "ignored # redirect(s)",
  "agent-slow": "delayed # run(s) or answer(s)",
  "agent-old-image": "replaced # disk(s)",
  "agent-damage": "damaged # disk(s)",
  "resource-fails": "failed runs on # machine(s)",
  "lost-answer": "dropped # answer(s)",
  "machines-reboot": "rebooted # machine(s)",
  "machines-go-off": "switched off # machine(s)",
  "machines-retire": "retired # machine(s)",
  "machines-scale": "replaced # machine(s)",
  "cloud-group": "booted # machine(s)",
  "cloud-resize": "resized # group(s)",
  "machines-arrive": "brought # machine(s)",
  "resource-flakes": "failed # run(s)",
  "keep-image": null,
  "agent-keep-image": null,
  capture: null,
  heal: null,
};

export class Strikes {
  readonly #begun: { readonly fault: Fault; readonly deed: string; struck: number }[] = [];

  begin(fault: Fault): Strike {
    const deed = deeds[fault.fault];
    if (deed === null) return () => undefined;
    const tally = { fault, deed, struck: 0 };
    this.#begun.push(tally);
    return (count = 1) => void (tally.struck += count);
  }

  hasBegun(): boolean {
    return this.#begun.length > 0;
  }

  /** In the order in which the faults began. */
  counts(): FaultCount[] {
    return this.#begun.map(({ fault: given, deed, struck }) => {
      const { fault, at } = given;
      // A list of bolts is one fault for each, and these would all read alike.
      const isAlike = (other: Fault): boolean => other !== given && other.fault === fault && other.at === at;
      const hasTwin = struck > 0 && this.#begun.some((other) => other.struck > 0 && isAlike(other.fault));
      const of = hasTwin && "bolt" in given ? ` of ${given.bolt}` : "";
      const words = deed.replace("#", String(struck)).replaceAll(/\((\w+)\)/gu, struck === 1 ? "" : "$1");
      return { fault, atUs: at, struck, text: `${fault}${of} at ${durationText(at)}: ${words}` };
    });
  }

  warnings(): string[] {
    return this.counts().flatMap(({ struck, text }) => (struck > 0 ? [] : `a fault never struck: ${text}`));
  }
}

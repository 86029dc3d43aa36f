/**
 * The lists of authors and the release of the live policy, as a bolt sends them to agents. An agent gets only the salt
 * of its own line (AU-10). It reports what it has as a pin: the hash of its list and the number of its release.
 */
import { sha256 } from "../kernel/digest.ts";
import type { Hostname } from "../pattern/hostname.ts";
import type { LivePolicy } from "../policy/live.ts";
import type { Signing } from "../policy/signing.ts";
import { parseLists } from "./list.ts";
import { parseHead, parseLines, parsePin, pinText, saltedHash, saltOf, type Pin } from "./release.ts";

const made = new WeakMap<LivePolicy, ServedRelease>();

/** Null for a policy without authors. */
export function servedRelease(live: LivePolicy | null): ServedRelease | null {
  if (live?.policy.signing === undefined) return null;
  const known = made.get(live);
  if (known !== undefined) return known;
  const served = new ServedRelease(live, live.policy.signing);
  made.set(live, served);
  return served;
}

export class ServedRelease {
  readonly isOn: boolean;
  readonly pin: Pin;
  /** The pin that an agent reports once it has this release. */
  readonly pinText: string;
  readonly #live: LivePolicy;
  readonly #signing: Signing;
  readonly #lists: readonly string[];
  #hashes: ReadonlyMap<string, string> | undefined;
  /** The results of `fits`, by the pattern of the policy line. `#hashes` has the signed hash for each pattern. */
  readonly #fitting = new Map<string, boolean>();

  constructor(live: LivePolicy, signing: Signing) {
    const { lists, release } = signing;
    this.#live = live;
    this.#signing = signing;
    this.#lists = parseLists(lists).map(({ hash }) => hash);
    this.isOn = release !== null;
    this.pin = (release === null ? null : parseHead(release.bytes)) ?? { list: this.#lists.at(-1) ?? "", number: 0 };
    this.pinText = pinText(this.pin);
  }

  /** Whether this bolt is behind an agent that reports this pin: the agent has a later release under the same list. */
  isBehind(told = ""): boolean {
    const pin = parsePin(told);
    return pin?.list === this.pin.list && pin.number > this.pin.number;
  }

  /**
   * Whether an agent that reports this pin may hold a later version. While authors are on, the agent itself refuses an
   * earlier release. That fails if it knows no authors, or if a list that is unknown here has turned them off; it then
   * reports the number 0.
   */
  mayBeBehind(told = ""): boolean {
    if (!this.isOn || this.isBehind(told)) return true;
    const pin = parsePin(told);
    return pin === null || (pin.number === 0 && !this.#lists.includes(pin.list));
  }

  /** Whether the catalog that this bolt builds for a hostname is the one that the authors signed (AU-1). */
  fits(hostname: Hostname): boolean {
    const { release, salt } = this.#signing;
    const match = this.#live.lineFor(hostname)?.match;
    if (release === null || match === undefined) return true;
    const known = this.#fitting.get(match);
    if (known !== undefined) return known;
    this.#hashes ??= new Map((parseLines(release.bytes) ?? []).reverse().map((line) => [line.match, line.hash]));
    const digest = sha256(this.#live.catalogFor(hostname)?.bytes ?? new Uint8Array(0));
    const fits = this.#hashes.get(match) === saltedHash(saltOf(salt, match), digest);
    this.#fitting.set(match, fits);
    return fits;
  }

  /**
   * What to send to an agent that reports the pin `told`: the lists of authors from the agent's own list on, the
   * release, and the salt of the agent's line. If `hostname` is null, only the lists are sent.
   */
  offer(hostname: Hostname | null, told = ""): Signing {
    const { lists, release, salt } = this.#signing;
    const match = hostname === null ? undefined : this.#live.lineFor(hostname)?.match;
    return {
      lists: lists.slice(Math.max(0, this.#lists.indexOf(parsePin(told)?.list ?? ""))),
      release: hostname === null ? null : release,
      salt: match === undefined ? new Uint8Array(0) : saltOf(salt, match),
    };
  }
}

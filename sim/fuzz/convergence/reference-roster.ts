/** The slow model of a whole roster: its view and versions, and with the profiles its routes and its digest. */
import { compareText } from "../../../src/core/kernel/collections.ts";
import { sha256Hex } from "../../../src/core/kernel/digest.ts";
import { fromHex } from "../../../src/core/kernel/hex.ts";
import type { BoltId, RowId } from "../../../src/core/kernel/id.ts";
import { lastRelease } from "../../../src/core/kernel/oldest-peer.ts";
import type { SignedProfile } from "../../../src/core/roster/profile.ts";
import type { NameStandby, NameStandIns, Preface, Row, RowHeader, SignedRow } from "../../../src/core/roster/row.ts";
import type { Member } from "../../../src/core/roster/view.ts";
import type { History } from "./history.ts";
import { namesOf } from "./mergeable.ts";
import { ReferenceVersions } from "./reference-versions.ts";
import { before, ReferenceView } from "./reference-view.ts";

interface Claim {
  readonly bolt: BoltId;
  readonly pattern: string;
}

export class ReferenceRoster {
  readonly view: ReferenceView;
  readonly versions: ReferenceVersions;
  /** In row order. */
  readonly rows: readonly SignedRow[];
  readonly admitted: readonly Member[];
  readonly members: readonly Member[];
  readonly profiles = new Map<BoltId, SignedProfile>();
  readonly namings = new Map<BoltId, NameStandby>();
  readonly standbys = new Map<BoltId, BoltId>();
  readonly standIns = new Map<BoltId, NameStandIns>();
  /** The valid claims of members, oldest first. */
  readonly claims: readonly Claim[];
  /** Their claims to the rest, oldest first. */
  readonly rests: readonly Claim[];
  readonly #fenced: ReadonlyMap<BoltId, unknown>;

  constructor({ rows, profiles }: History) {
    this.rows = rows.toSorted((a, b) => before(a.message, b.message));
    this.view = ReferenceView.of(rows.map(({ message }) => message));
    this.versions = new ReferenceVersions(this.view);
    this.admitted = this.view.taken();
    this.members = this.admitted.filter(({ standing }) => standing.status === "member");
    this.#fenced = new Map(this.view.fenced());
    for (const profile of profiles.toSorted((a, b) => compareText(sortKeyOf(a), sortKeyOf(b))))
      if (this.knowsKey(profile.message.origin)) this.profiles.set(profile.message.origin, profile);
    for (const { origin, body } of this.view.rows.filter((row) => this.seat(row.origin) && this.view.counts(row))) {
      if (body.kind === "standby") this.namings.set(origin, body);
      if (body.kind === "stand-ins") this.standIns.set(origin, body);
    }
    for (const { id } of this.members)
      for (const primary of this.namings.get(id)?.primaries ?? [])
        if (primary !== id && this.namings.get(primary)?.standby === id) this.standbys.set(primary, id);
    this.claims = this.members
      .flatMap(({ id, patterns }) => patterns.map((one) => ({ bolt: id, ...one })))
      .filter(({ pattern }) => pattern.endsWith("*"))
      .sort((a, b) => before(a.age, b.age));
    this.rests = this.members
      .flatMap(({ id, rest }) => (rest === null ? [] : { bolt: id, pattern: "(the rest)", age: rest }))
      .sort((a, b) => before(a.age, b.age));
  }

  where(fits: (row: Row) => boolean): SignedRow[] {
    return this.rows.filter(({ message }) => fits(message));
  }

  heads(key: BoltId): SignedRow[] {
    const own = this.where(({ origin }) => origin === key);
    return own.filter((row) => !own.some(({ message }) => message.prev === row.message.id));
  }

  /** The head of the longest branch of a log. */
  continued(key: BoltId): Row | undefined {
    return this.heads(key)
      .sort((a, b) => a.message.seq - b.message.seq)
      .at(-1)?.message;
  }

  ancestry(row: RowId): SignedRow[] {
    const ids = new Set([row]);
    for (const id of ids) for (const parent of namesOf(this.view.row(id))) ids.add(parent);
    return this.where(({ id }) => ids.has(id));
  }

  /** The last 16 heads of a log, and the rows 1, 2, 4 and so on before the last of them. */
  locator(key: BoltId): RowId[] {
    const heads = this.heads(key)
      .slice(-16)
      .map(({ message }) => message);
    const last = heads.at(-1);
    const isMark = (row: Row): boolean =>
      last !== undefined &&
      row.seq > 0 &&
      /^10*$/u.test((last.seq - row.seq).toString(2)) &&
      this.view.follows(last, row);
    return [...heads, ...this.view.rows.filter(isMark).reverse()].map(({ id }) => id);
  }

  nextHeader(origin: BoltId): RowHeader {
    const own = this.continued(origin);
    const last = this.view.rows.at(-1);
    const start = this.seat(origin)?.admittedBy ?? this.view.recoveryKeys.get(origin)?.since;
    const prev = own?.id ?? start ?? this.view.orphans().find(({ id }) => id === origin)?.admit ?? null;
    const place = { seq: 1 + (own?.seq ?? 0), prev, seen: last?.id ?? null, rank: 1 + (last?.rank ?? 0) };
    return { genesis: this.view.rows[0]?.id ?? null, origin, incarnation: 1, wallMs: 0, ...place };
  }

  nextPreface(origin: BoltId): Preface {
    const { prev, seen } = this.nextHeader(origin);
    const dead = this.view.fenced().filter(([bolt]) => this.state(bolt) !== "out");
    const fenced = dead.flatMap(([bolt, rows]) => rows.map((takeover) => ({ bolt, takeover })));
    const known = this.versions.beside([prev, seen].filter((id) => id !== null));
    return { kind: "preface", tree: "", fenced, known, shown: [] };
  }

  knowsKey(key: BoltId): boolean {
    const namesIt = ({ body }: Row): boolean =>
      body.kind === "admit" ? body.key === key : body.kind === "leave" && body.successor?.key === key;
    return key === this.view.founder || this.view.rows.some(namesIt);
  }

  seat(key: BoltId): Member | undefined {
    return this.admitted.find(({ id }) => id === key);
  }

  state(bolt: BoltId): string {
    if (this.seat(bolt)?.standing.status !== "member") return "out";
    return this.#fenced.has(bolt) ? "fenced" : (this.profiles.get(bolt)?.message.state ?? "active");
  }

  /** The bolts that an operator may mean. Whole names and keys go before their beginnings, and members before others. */
  named(text: string, takesPrefix: boolean): Member[] {
    const isWhole = ({ id, name }: Member): boolean => id === text || name === text;
    const begins = ({ id, name }: Member): boolean =>
      takesPrefix && text !== "" && (id.startsWith(text) || name.startsWith(text));
    const found = [isWhole, begins].flatMap((fits) => [this.members.filter(fits), this.admitted.filter(fits)]);
    return found.find(({ length }) => length > 0) ?? [];
  }

  /** The bolt that has the pin after all successions. */
  pinned(hostname: string): BoltId | undefined {
    let bolt = this.view.pins().find(([name]) => name === hostname)?.[1];
    for (const { id, admittedBy, sponsor } of this.admitted)
      if (sponsor === bolt && this.view.row(admittedBy).body.kind === "leave") bolt = id;
    return bolt;
  }

  /** Every pattern of a history is a prefix and a star. */
  claimsTo(hostname: string): readonly Claim[] {
    const matching = this.claims.filter(({ pattern }) => hostname.startsWith(pattern.slice(0, -1)));
    return matching.length > 0 ? matching : this.rests;
  }

  activeClaims(): Claim[] {
    return [...this.claims, ...this.rests].filter(({ bolt }) => this.state(bolt) === "active");
  }

  route(
    hostname: string,
    except: BoltId | null,
  ): Readonly<Record<string, string | undefined> & { owner: BoltId | undefined }> | undefined {
    const serves = (bolt?: BoltId): boolean => bolt !== undefined && bolt !== except && this.state(bolt) === "active";
    for (const { bolt, pattern } of [{ bolt: this.pinned(hostname), pattern: undefined }, ...this.claimsTo(hostname)]) {
      if (bolt === undefined || this.state(bolt) === "out") continue;
      if (serves(bolt)) return { owner: bolt, pattern };
      if (serves(this.standbys.get(bolt))) return { owner: this.standbys.get(bolt), pattern, inPlaceOf: bolt };
    }
    return undefined;
  }

  claimant(hostname: string): BoltId | undefined {
    const bolts = [this.pinned(hostname), ...this.claimsTo(hostname).map(({ bolt }) => bolt)];
    return bolts.find((bolt) => bolt !== undefined && this.state(bolt) !== "out");
  }

  enrolling(hostname: string): BoltId | undefined {
    const claimant = this.claimant(hostname);
    return this.route(hostname, null)?.owner ?? (claimant && this.standInOf(claimant));
  }

  standInOf(bolt: BoltId): BoltId | undefined {
    const isOld = (id: BoltId): boolean => this.profiles.get(id)?.message.softwareVersion === lastRelease;
    const { preferred, accepted } = this.standIns.get(bolt) ?? {};
    const fit = this.members
      .map(({ id }) => id)
      .filter((id) => id !== bolt && this.state(id) === "active" && !isOld(id) && !isOld(bolt))
      .filter((id) => !accepted || accepted.includes(id));
    return fit.find((id) => id === preferred) ?? fit[0];
  }

  contests(): unknown[] {
    return this.activeClaims().flatMap(({ bolt, pattern }, at, all) => {
      const older = all.slice(0, at).find((one) => one.bolt !== bolt && one.pattern === pattern);
      return older === undefined
        ? []
        : { winner: older.bolt, winnerPattern: pattern, loser: bolt, loserPattern: pattern };
    });
  }

  /** The profiles of the admitted bolts that were not removed. */
  exchangedProfiles(): { readonly author: BoltId; readonly hash: string }[] {
    return [...this.profiles]
      .filter(([id]) => (this.seat(id)?.standing.status ?? "removed") !== "removed")
      .map(([author, { bytes }]) => ({ author, hash: sha256Hex(bytes) }));
  }

  /** Bolts of all releases compare this, so its bytes are part of the protocol. */
  digest(): string {
    const varint = (count: number): string => count.toString(16).padStart(2, "0") + (count < 128 ? "" : "01");
    const heads = this.view
      .countingHeads()
      .map(([author, ids]) => author + varint(ids.length) + ids.toSorted(compareText).join(""));
    return sha256Hex(
      fromHex([...heads, ...this.exchangedProfiles().map(({ author, hash }) => author + hash)].join("")),
    );
  }
}

function sortKeyOf({ message: { origin, term, incarnation, seq }, bytes }: SignedProfile): string {
  return [origin, term, incarnation, seq, sha256Hex(bytes)].map((part) => String(part).padStart(64, "0")).join();
}

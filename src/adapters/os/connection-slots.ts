/**
 * A port takes only so many connections. This class shares those slots among source addresses, so that a flood from one
 * source cannot lock out the others (AC-9). A connection is anonymous until `vouchFor` says that its caller is known.
 * Only anonymous connections count against their source, and only they are closed to make room, so any number of
 * enrolled machines may share one address.
 */
import { isIPv6, type Socket } from "node:net";
import { addressBytes } from "../input/address-bytes.ts";

export type Connection = Pick<Socket, "remoteAddress" | "bytesRead"> & {
  destroy(): unknown;
  once(event: "close", listener: () => void): unknown;
};

/** The anonymous connections of one source, the oldest first. */
interface Source {
  readonly all: Set<Connection>;
  /** The connections that had sent nothing when they were last examined. */
  readonly silent: Set<Connection>;
}

const localhost = "localhost";
/** An eighth of the slots, but at most this many, is kept for localhost, so that a local admin always gets in. */
const reservedMax = 32;

export class ConnectionSlots {
  readonly #max: number;
  readonly #remoteMax: number;
  /** How many anonymous connections one remote source may have once half of all slots are taken. */
  readonly #share: number;
  /** `vouchers` counts the calls of `vouchFor` that have not been undone; with none the connection is anonymous. */
  readonly #slots = new Map<Connection, { readonly source: string; vouchers: number }>();
  readonly #sources = new Map<string, Source>();
  /** At index N, the sources other than localhost that have N + 1 anonymous connections. The last set is not empty. */
  readonly #byCount: Set<Source>[] = [];
  /** How many slots are taken by sources other than localhost. */
  #remote = 0;

  constructor(max: number) {
    this.#max = max;
    this.#remoteMax = max - Math.min(reservedMax, Math.floor(max / 8));
    this.#share = Math.ceil(max / 4);
  }

  /** Gives a new connection a slot, for which another may be closed; or closes it unread and returns false. */
  take(connection: Connection): boolean {
    const isTaken = this.#place(connection, sourceOfAddress(connection.remoteAddress ?? ""));
    if (isTaken) connection.once("close", () => this.#free(connection));
    return isTaken;
  }

  /** Counts an anonymous connection of a proxy as a new one of the caller at `address`, which may close it. */
  move(connection: Connection, address: string): void {
    const slot = this.#slots.get(connection);
    const source = sourceOfAddress(address);
    if (slot === undefined || slot.vouchers > 0 || slot.source === source) return;
    this.#free(connection);
    this.#place(connection, source);
  }

  #place(connection: Connection, source: string): boolean {
    const loser = source === "" ? connection : this.#loserTo(connection, source);
    if (loser !== null) {
      this.#free(loser);
      loser.destroy();
    }
    if (loser === connection) return false;
    this.#slots.set(connection, { source, vouchers: 0 });
    if (source !== localhost) this.#remote++;
    this.#setAnonymous(connection, source, true);
    return true;
  }

  /** Marks the connection as that of a known caller. Returns a function that undoes this, to be called once. */
  vouchFor(connection: Connection | undefined): () => void {
    const count = (change: number): void => {
      const slot = connection === undefined ? undefined : this.#slots.get(connection);
      if (connection === undefined || slot === undefined) return;
      slot.vouchers += change;
      this.#setAnonymous(connection, slot.source, slot.vouchers === 0);
    };
    count(1);
    return () => count(-1);
  }

  /**
   * The connection to close when a new one arrives; null when there is room. If the port is full, the source with the
   * most anonymous connections loses one, preferably one that has sent nothing. If the newcomer's own source has as
   * many, or has used up its share, the newcomer can only replace a silent connection of that source, and is otherwise
   * closed itself.
   */
  #loserTo(connection: Connection, source: string): Connection | null {
    const own = this.#sources.get(source);
    const isRemote = source !== localhost;
    const isReserved = isRemote && this.#remote >= this.#remoteMax;
    const hasItsShare = isRemote && countOf(own) >= this.#share && this.#slots.size >= this.#max / 2;
    if (!hasItsShare) {
      if (!isReserved && this.#slots.size < this.#max) return null;
      const [remote] = this.#byCount.at(-1) ?? [];
      const local = isReserved ? undefined : this.#sources.get(localhost);
      const largest = countOf(local) > countOf(remote) ? local : remote;
      const [oldest] = largest?.all ?? [];
      if (countOf(largest) > countOf(own)) return oldestSilent(largest) ?? oldest ?? connection;
    }
    // No handshake is cut for a newcomer from the same source, or a crowd behind one address would never finish one.
    return oldestSilent(own) ?? connection;
  }

  #free(connection: Connection): void {
    const slot = this.#slots.get(connection);
    if (slot === undefined) return;
    this.#slots.delete(connection);
    if (slot.source !== localhost) this.#remote--;
    this.#setAnonymous(connection, slot.source, false);
  }

  #setAnonymous(connection: Connection, name: string, isAnonymous: boolean): void {
    const source = this.#sources.get(name) ?? { all: new Set(), silent: new Set() };
    this.#byCount[source.all.size - 1]?.delete(source);
    for (const set of [source.all, source.silent]) {
      if (isAnonymous) set.add(connection);
      else set.delete(connection);
    }
    if (source.all.size === 0) this.#sources.delete(name);
    else this.#sources.set(name, source);
    if (source.all.size > 0 && name !== localhost) (this.#byCount[source.all.size - 1] ??= new Set()).add(source);
    while (this.#byCount.at(-1)?.size === 0) this.#byCount.pop();
  }
}

function countOf(source: Source | undefined): number {
  return source?.all.size ?? 0;
}

function oldestSilent(source: Source | undefined): Connection | undefined {
  for (const connection of source?.silent ?? []) {
    if (connection.bytesRead === 0) return connection;
    source?.silent.delete(connection);
  }
  return undefined;
}

/** The address of a socket's caller, which is the same whether the port takes only IPv4 or IPv6 too. */
export function callerAddress({ remoteAddress = "" }: Pick<Socket, "remoteAddress">): string {
  return unmapped(remoteAddress);
}

/** A port on `[::]` sees the IPv4 caller 192.0.2.1 as ::ffff:192.0.2.1. */
export function unmapped(address: string): string {
  return address.replace(/^::ffff:(?=\d+\.)/u, "");
}

/**
 * The source that a socket's address counts toward: an IPv4 address, or the first 64 bits of an IPv6 address, because a
 * host can choose the other bits freely.
 */
export function sourceOfAddress(address: string): string {
  const plain = unmapped(address);
  if (plain === "127.0.0.1" || plain === "::1") return localhost;
  return isIPv6(plain) ? addressBytes(plain).toString("hex", 0, 8) : plain;
}

/** A key for a connection: equal for a TCP socket and the TLS socket on it, and unique among those open at one port. */
export function endsOf({ remoteAddress = "", remotePort = 0, localAddress = "" }: Socket): string {
  return `${remoteAddress}:${remotePort} ${localAddress}`;
}

/** Network interfaces as server.yaml names them, and those that a group may be joined on. */
import { readFileSync } from "node:fs";
import { isIPv4 } from "node:net";
import { networkInterfaces } from "node:os";
import { done, refused, type Outcome } from "../../src/core/kernel/refusal.ts";

/** An IPv4 address of this machine. */
export interface OwnAddress {
  readonly name: string;
  readonly address: string;
  readonly isLoopback: boolean;
  /** The number of its interface. One that is made anew under the same name has another. */
  readonly index?: number | undefined;
}

/** The current addresses; null when the system does not say, as when no descriptor is free to ask with. */
export function ownAddresses(): OwnAddress[] | null {
  let interfaces: ReturnType<typeof networkInterfaces>;
  try {
    interfaces = networkInterfaces();
  } catch {
    return null;
  }
  const numbers = interfaceNumbers();
  return Object.entries(interfaces).flatMap(([name, infos]) =>
    (infos ?? [])
      .filter(({ family }) => family === "IPv4")
      .map(({ address, internal }) => ({
        name,
        address,
        isLoopback: internal,
        index: numbers.get(name.replace(/:.*/u, "")),
      })),
  );
}

/** `auto` gives undefined: the system chooses. A name or an address that this machine has gives its address. */
export function interfaceAddress(
  wanted: string,
  all: readonly OwnAddress[] = ownAddresses() ?? [],
): Outcome<string | undefined> {
  if (wanted === "auto") return done(undefined);
  const found = all.find(({ name, address }) => name === wanted || address === wanted);
  if (found !== undefined) return done(found.address);
  // All of 127.0.0.0/8 is this machine, though only one address of it is listed.
  if (/^127\.\d{1,3}\.\d{1,3}\.\d{1,3}$/u.test(wanted)) return done(wanted);
  const names = [...new Set(all.map(({ name }) => name))];
  return refused({
    code: "INTERFACE_UNKNOWN",
    message: `This machine has no such network interface; it has ${names.join(", ")}.`,
    value: wanted,
    next: "correct spanner.transport.interface in server.yaml, or leave it at auto",
  });
}

/** Whether Linux has an interface of this name or address. Node lists none that lacks carrier, as after a power cut. */
export function hasInterface(wanted: string): boolean {
  try {
    const isAddress = isIPv4(wanted);
    const table = readFileSync(isAddress ? "/proc/net/fib_trie" : "/proc/net/dev", "utf8");
    const found = table.matchAll(isAddress ? /(\S+)\n\s*\/32 host LOCAL/gu : /^\s*(\S+?):/gmu);
    return [...found].some(([, text]) => text === wanted);
  } catch {
    return false;
  }
}

/** The numbers that Linux gives to the interfaces that are up, by their names; empty where the system does not say. */
function interfaceNumbers(): ReadonlyMap<string, number> {
  try {
    const found = readFileSync("/proc/net/igmp", "utf8").matchAll(/^(\d+)\s+([^\s:]+)/gmu);
    return new Map([...found].map(([, number, name = ""]) => [name, Number(number)]));
  } catch {
    return new Map();
  }
}

/**
 * The addresses on which to try joining, in order. A named interface is the only candidate. Otherwise the system
 * chooses first (undefined), which means the default route; then come the machine's own addresses, loopback last.
 */
export function candidates(named: string | undefined, all: readonly OwnAddress[]): (string | undefined)[] {
  if (named !== undefined) {
    const address = isIPv4(named) ? named : all.find(({ name }) => name === named)?.address;
    return address === undefined ? [] : [address];
  }
  const outside = all.filter(({ isLoopback }) => !isLoopback).map(({ address }) => address);
  return [undefined, ...outside, "127.0.0.1"];
}

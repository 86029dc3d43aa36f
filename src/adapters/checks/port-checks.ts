/**
 * The check `port of NAME`: a bolt is linked, because it dials out, but others cannot dial it, and so neither can its
 * machines. Both ends warn. Neither does while its machines reach it, since then it is closed to bolts on purpose.
 */
import type { Finding } from "../status/finding.ts";
import type { BoltJson, StatusJson } from "../status/status-json.ts";
import { namesText } from "../wording/amount-text.ts";

/** From where a bolt's agents connect: not at all since its start, perhaps only from its own host, or from others. */
export type MachineContact = "none" | "local" | "remote";

/** What the stream to one peer has shown. */
export interface PortReading {
  /** Why this bolt cannot dial the peer; null if it can, or does not know. */
  readonly failure: string | null;
  /** These two are undefined until the peer has said so. */
  readonly reachesThisBolt: boolean | undefined;
  readonly machineContact: MachineContact | undefined;
}

export interface PortInputs {
  /** By the key of each linked peer. */
  readonly ports?: ReadonlyMap<string, PortReading>;
  /** That of this bolt. */
  readonly machineContact?: MachineContact;
}

export function portFindings({ bolts, self }: StatusJson, { ports, machineContact }: PortInputs): Finding[] {
  return bolts.flatMap((bolt) => {
    if (bolt.id !== self) {
      const reading = ports?.get(bolt.id);
      if (reading === undefined || reading.failure === null) return [];
      if (isReachedByMachines(bolt, reading.machineContact)) return [];
      const says = `it has dialed this server, but cannot be dialed itself (${reading.failure})`;
      return [warning(bolt, says, `on ${bolt.name}, ${advice(bolt)}`)];
    }
    const names = bolts.filter(({ id }) => ports?.get(id)?.reachesThisBolt === false).map(({ name }) => name);
    if (names.length === 0 || isReachedByMachines(bolt, machineContact)) return [];
    const says = `${namesText(names.slice(0, 3), names.length)} cannot dial this server at ${bolt.addresses.grpc[0] ?? "its address"}`;
    return [warning(bolt, says, `${advice(bolt)}. For the cause, run vigocli doctor on ${names[0]}`)];
  });
}

/** An agent on the bolt's own host gets through any firewall. Several from there come through a tunnel. */
function isReachedByMachines(
  { counters: { envoys, offline } }: BoltJson,
  contact: MachineContact | undefined,
): boolean {
  return contact !== "none" && envoys - offline > (contact === "local" ? 1 : 0);
}

function warning({ id, name }: BoltJson, says: string, next: string): Finding {
  const title = `The port of ${name} is closed`;
  return {
    check: `port of ${name}`,
    result: "warning",
    title,
    says: `${says}, so its machines may get no policy`,
    next,
    bolt: id,
  };
}

function advice({ addresses: { grpc, api } }: BoltJson): string {
  const [, host = "its name", port = "1530"] = /^(.*):(\d+)$/u.exec(grpc[0] ?? "") ?? [];
  const apiPort = /:(\d+)\/?$/u.exec(api[0] ?? "")?.[1] ?? port;
  const also = apiPort === port ? "" : ` (and ${apiPort} for operators and installs)`;
  return `open TCP port ${port}${also} in the firewall, and check that ${host} leads to that host`;
}

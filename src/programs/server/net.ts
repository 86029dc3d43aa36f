/** The network of a running bolt behind one NetPort: multicast group, peer streams, agents, join calls. */
import type { Driver } from "../../core/driver/driver.ts";
import type { NetPort } from "../../core/driver/ports.ts";
import { packet, type DatagramMessage, type Packet } from "../../core/driver/codec.ts";
import { hangs } from "../../core/driver/redial.ts";
import { idBytes, type BoltId } from "../../core/kernel/id.ts";
import { toMs } from "../../core/kernel/time.ts";
import type { StatusReport } from "../../core/protocol/status.ts";
import type { Signer, Verifier } from "../../core/wire/signatures.ts";
import { encodeFrame } from "../../core/wire/frames.ts";
import type { Frame } from "../../core/wire/frame.ts";
import type { ServerConfig } from "../../adapters/config/server-config.ts";
import type { Log } from "../../adapters/os/log.ts";
import { Refused } from "../../adapters/os/refused.ts";
import type { TlsMaterial } from "../../adapters/crypto/tls.ts";
import { Agents, type AgentsStats } from "../../../transports/grpc/agents.ts";
import { Peers } from "../../../transports/grpc/peers.ts";
import type { GrpcPort, ServerTls } from "../../../transports/grpc/port.ts";
import { callJoinPort } from "../../../transports/join/join-call.ts";
import { MulticastGroup } from "../../../transports/udp-multicast/group.ts";
import { hasInterface, interfaceAddress } from "../../../transports/udp-multicast/interface-address.ts";
import { hostOf } from "./listening.ts";
import type { DropLabel } from "./metrics.ts";
import { duplicateAdvice } from "../../adapters/wording/duplicate-text.ts";
import type { PortInputs } from "../../adapters/checks/port-checks.ts";
import { PeerLinks } from "../../adapters/checks/peer-links.ts";

/** The driver's methods that the network calls. */
export type Arrivals = Pick<
  Driver,
  "onDatagram" | "onLink" | "onMessage" | "onRequest" | "onForeign" | "onAgent" | "onVanished" | "onDuplicate"
>;

/** The network as the server sees it. */
export interface Net {
  readonly port: NetPort;
  readonly grpcPort: number;
  /** Sends all that arrives to this driver. The log calls bolts by `nameOf`. */
  attach(driver: Arrivals, nameOf?: (bolt: BoltId) => string): void;
  /** Adds what the links have shown to the bolts of a status. */
  withLinks(status: StatusReport): StatusReport;
  /** Datagrams dropped before they were decoded, by reason. */
  drops(): ReadonlyMap<DropLabel, number>;
  agents(): AgentsStats;
  readonly links: PeerLinks;
  ports(): PortInputs;
  /** New connections get this certificate. */
  setTls(tls: TlsMaterial): void;
  close(): Promise<void>;
}

export interface NetOptions {
  readonly ctx: {
    readonly config: Pick<ServerConfig, "mode" | "spannerId" | "grpcListen" | "multicast">;
    readonly tls: TlsMaterial;
  };
  readonly self: Signer;
  readonly verifier: Verifier;
  readonly log: Log;
  /** The most connections that `grpc_listen` accepts at once. */
  readonly connectionsMax: number;
}

/** Opens the sockets of a bolt. Throws `Refused` PORT_IN_USE or INTERFACE_UNKNOWN. */
export async function openNet({ ctx, self, verifier, log, connectionsMax }: NetOptions): Promise<Net> {
  const { config, tls } = ctx;
  let driver: Arrivals | null = null;
  let nameOf = (bolt: BoltId): string => bolt;
  let isClosing = false;
  const links = new PeerLinks();
  const host = await hostOf(config.grpcListen, log);
  const group = openGroup(ctx, log, (bytes, source) => driver?.onDatagram({ bytes }, source));
  const opening = Peers.open({
    host,
    port: config.grpcListen.port,
    connectionsMax,
    tls: serverTlsOf(tls),
    self,
    verifier,
    spannerId: config.spannerId,
    on: {
      onLink: (peer, isUp, why, process) => {
        links.onLink(peer, isUp, why, performance.now(), process);
        // A bolt that is restarted closes its streams, which is no cause for a warning.
        if (!isUp && !isClosing)
          log[why === hangs.stream ? "warn" : "info"]("the link to a bolt broke", { bolt: nameOf(peer), why });
        driver?.onLink(peer, isUp, why);
      },
      onMessage: (peer, bytes) => driver?.onMessage(peer, { bytes }),
      onRequest: (bolt, bytes, timeout, answer) =>
        driver?.onRequest({ type: "bolt", bolt }, { bytes }, timeout, (reply) => answer(reply.bytes())),
      onShown: (peer, departure) =>
        driver?.onMessage(
          peer,
          packet<Frame>({ type: "notification", message: { type: "row", ...departure }, heldMs: 0 }, encodeFrame),
        ),
      onForeign: (tag, remote) => driver?.onForeign(tag, hostIn(remote)),
      onTrouble: (peer, why, isTooOld) => links.onTrouble(peer, why, performance.now(), isTooOld),
    },
  });
  // An open socket would keep a refused server running.
  opening.catch(() => group?.close());
  const { peers, port, grpc } = await opening;
  const agents = agentsOn(grpc, { self, verifier, log }, () => driver);
  return {
    port: netPort(peers, group, agents),
    grpcPort: port,
    links,
    attach: (attached, names = nameOf) => void ([driver, nameOf] = [attached, names]),
    ports: () => peers.ports(),
    withLinks: (status) => {
      const { ports } = peers.ports();
      const bolts = status.bolts.map((bolt) => {
        if (bolt.id === status.self) return bolt;
        const reachesThisBolt = ports.get(bolt.id)?.reachesThisBolt;
        const link = { roundTripMs: rounded(peers.roundTripMs(bolt.id)), linkBreaks: links.breaksOf(bolt.id) };
        return { ...bolt, ...link, ...(reachesThisBolt !== undefined && { reachesThisBolt }) };
      });
      return { ...status, bolts };
    },
    drops: () => dropsOf(group),
    agents: () => agents.stats(),
    setTls: (next) => peers.swapTls(serverTlsOf(next)),
    close: async () => {
      isClosing = true;
      group?.close();
      agents.close();
      await peers.close();
    },
  };
}

/** Tenths of a millisecond matter only nearby. */
function rounded(ms: number | null): number | null {
  return ms === null ? null : Number(ms.toFixed(ms < 10 ? 1 : 0));
}

function agentsOn(
  grpc: GrpcPort,
  { self, verifier, log }: Pick<NetOptions, "self" | "verifier" | "log">,
  driver: () => Arrivals | null,
): Agents {
  const next = `if one machine is a copy of the other, ${duplicateAdvice}`;
  return new Agents(grpc, {
    self,
    onReplaced: (envoy, older, newer) =>
      log.warn("an agent connected while another connection with its key was open", { envoy, older, newer, next }),
    onDuplicate: (envoy, addresses) => driver()?.onDuplicate(envoy, addresses),
    onVanished: (envoy) => driver()?.onVanished(envoy),
    acceptsKey: (envoy) => verifier.acceptsKey(idBytes(envoy)),
    onRequest: (envoy, bytes, answer, address) =>
      driver()?.onAgent(envoy, { bytes }, (reply) => answer(reply.bytes(), reply.message.type), address),
  });
}

/** The host of `host:port`. The port differs with each connection, and a foreign spanner must be reported only once. */
function hostIn(remote: string): string {
  return remote.slice(0, Math.max(0, remote.lastIndexOf(":"))).replace(/^\[|\]$/gu, "");
}

function serverTlsOf(tls: TlsMaterial): ServerTls {
  return { certChain: `${tls.certPem}\n${tls.caPem}`, key: tls.keyPem };
}

function dropsOf(group: MulticastGroup | null): ReadonlyMap<DropLabel, number> {
  if (group === null) return new Map();
  const { oversize, overBudget, overrun } = group.stats();
  return new Map([
    ["oversize", oversize],
    ["over-budget", overBudget],
    ["overrun", overrun],
  ]);
}

function openGroup(
  { config }: NetOptions["ctx"],
  log: Log,
  onDatagram: (bytes: Uint8Array, source: string) => void,
): MulticastGroup | null {
  const { use, group, port, interface: wanted } = config.multicast;
  if (use === "off" || config.mode === "standalone") return null;
  const address = interfaceAddress(wanted);
  if (!address.ok && !hasInterface(wanted)) throw new Refused(address.refusal);
  let wasJoined: boolean | null = null;
  const onState = (isJoined: boolean, why: string): void => {
    if (isJoined === wasJoined) return;
    const isExpected = use === "on" || wasJoined === true;
    wasJoined = isJoined;
    if (isJoined) log.info("multicast group joined", { group, port });
    else if (isExpected) log.warn("multicast does not work; heartbeats go over streams", { group, port, why });
    else log.info("multicast is not in use; heartbeats go over streams", { group, port, why });
  };
  return new MulticastGroup({ group, port, interface: wanted === "auto" ? undefined : wanted, onDatagram, onState });
}

function netPort(peers: Peers, group: MulticastGroup | null, agents: Agents): NetPort {
  return {
    multicast: (datagram: Packet<DatagramMessage>) => group?.send(datagram.bytes()),
    send: (to, frame) => peers.tell(to, frame.bytes()),
    call: (to, frame, ...rest) => peers.call(to, frame.bytes(), ...rest),
    join: (to, frame, timeout, done) => {
      void callJoinPort({ ...to, frame: frame.bytes(), timeout }).then(done);
    },
    push: (to, timeout, done, dryRun) => agents.push(to, toMs(timeout), done, dryRun),
    hangUp: (to, why) => peers.hangUp(to, why),
    followKeyring: (keyring) => peers.keep(keyring),
  };
}

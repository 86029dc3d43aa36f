/** When a port that cannot be dialed is a warning, at either end. */
import { EventEmitter } from "node:events";
import type { TLSSocket } from "node:tls";
import { expect, test } from "vitest";
import { portFindings, type MachineContact } from "../../../../src/adapters/checks/port-checks.ts";
import { noEnvoys } from "../../../../src/core/protocol/fleet.ts";
import { boltReport, east, statusReport, west } from "../../../support/cli-world.ts";
import { ConnectionSlots } from "../../../../src/adapters/os/connection-slots.ts";
import type { EnvoyId } from "../../../../src/core/kernel/id.ts";
import { Connections, connectionTimes } from "../../../../transports/grpc/connections.ts";

/** The findings of east, which cannot dial west, and those of west. */
function atBothEnds(machineContact: MachineContact | undefined, envoys: number, offline: number) {
  const addresses = { grpc: ["gate.example.com:2530"], api: [] };
  const bolts = [
    boltReport({ id: east, name: "east-1" }),
    boltReport({ addresses, counters: { ...noEnvoys, envoys, offline } }),
  ];
  const ofWest = { failure: "gate.example.com:2530: no answer in time", reachesThisBolt: true, machineContact };
  const ofEast = { failure: null, reachesThisBolt: false, machineContact: undefined };
  return [
    ...portFindings(statusReport({ self: east, bolts }), { ports: new Map([[west, ofWest]]) }),
    ...portFindings(statusReport({ self: west, bolts }), {
      ports: new Map([[east, ofEast]]),
      ...(machineContact && { machineContact }),
    }),
  ];
}

test("both ends warn under one name, with the advertised port", () => {
  const [there, own] = atBothEnds("none", 0, 0);
  for (const finding of [there, own]) {
    expect(finding).toMatchObject({ check: "port of west-1", result: "warning", bolt: west });
    expect(finding?.next).toContain("open TCP port 2530");
  }
  expect(there?.says).toContain("no answer in time");
  expect(own?.says).toContain("east-1 cannot dial this server at gate.example.com:2530");
});

test.each<[string, MachineContact | undefined, number, number, number]>([
  ["machines that are not yet counted as offline, and have never come", "none", 5, 0, 2],
  ["machines that came, and are all offline now", "remote", 5, 5, 2],
  ["only the agent on its own host", "local", 5, 4, 2],
  ["one machine from elsewhere", "remote", 5, 4, 0],
  ["its only machine, on its own host", "local", 1, 0, 2],
  ["machines through a tunnel", "local", 5, 1, 0],
  ["online machines of a bolt that does not say more", undefined, 5, 0, 0],
  ["no machines of such a bolt", undefined, 0, 0, 2],
])("only machines that reach a bolt end the warning: %s", (_, contact, envoys, offline, warnings) => {
  expect(atBothEnds(contact, envoys, offline)).toHaveLength(warnings);
});

test("an agent on the bolt's own host does not hide that the others have stopped coming", () => {
  const connections = new Connections(new ConnectionSlots(10), connectionTimes);
  const [, far] = ["192.0.2.1", "192.0.2.7"].map((remoteAddress) => {
    const socket = Object.assign(new EventEmitter(), {
      remoteAddress,
      localAddress: "192.0.2.1",
    }) as unknown as TLSSocket;
    connections.add(remoteAddress, socket, 0);
    connections.identify(remoteAddress, "e" as EnvoyId, socket);
    return socket;
  });
  expect(atBothEnds(connections.machineContact, 50, 49)).toHaveLength(0);
  far?.emit("close");
  expect(atBothEnds(connections.machineContact, 50, 49)).toHaveLength(2);
});

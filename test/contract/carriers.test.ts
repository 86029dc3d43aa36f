/** Runs the contract of carriers over the simulator's, in both of its modes, and over real sockets. */
import { describe } from "vitest";
import { agentsContract } from "./carriers/agents.contract.ts";
import { callsContract, sizeContract } from "./carriers/calls.contract.ts";
import { groupContract } from "./carriers/group.contract.ts";
import { joinContract } from "./carriers/join.contract.ts";
import { linksContract } from "./carriers/links.contract.ts";
import { realWorld } from "./carriers/real-world.ts";
import { simulatedWorld } from "./carriers/simulated-world.ts";

const contracts = [groupContract, linksContract, callsContract, agentsContract];

describe("simulated, by reference", () => {
  for (const contract of [...contracts, joinContract]) contract(() => simulatedWorld(false));
});

describe("simulated, in bytes", () => {
  for (const contract of [...contracts, joinContract, sizeContract]) contract(() => simulatedWorld(true));
});

describe("real", () => {
  for (const contract of [...contracts, sizeContract]) contract(() => realWorld(false));
  joinContract(() => realWorld(true));
});

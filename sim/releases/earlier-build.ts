/**
 * Puts the code of the last release behind the interface of a build. Its driver runs over the ports of today, which
 * have only grown.
 */
import type { Gate } from "../../src/core/agent/authors-gate.ts";
import type { Bolt } from "../../src/core/bolt/bolt.ts";
import type { AgentDriver } from "../../src/core/driver/agent-driver.ts";
import type { Codec } from "../../src/core/driver/codec.ts";
import type { Driver } from "../../src/core/driver/driver.ts";
import { Bug } from "../../src/core/kernel/assert.ts";
import { Malformed } from "../../src/core/kernel/bytes.ts";
import { lastRelease } from "../../src/core/kernel/oldest-peer.ts";
import type { Build } from "../world/build.ts";
import { loadScript } from "./bundle.ts";
import type { Formats } from "./storage.ts";

/** What the script of the earlier release exports, by the types of today. */
interface Script extends Formats, Pick<Build, "runChecks" | "encodeAgentRequest" | "decodeAgentReply"> {
  readonly Bolt: typeof Bolt;
  readonly Driver: typeof Driver;
  readonly Codec: typeof Codec;
  readonly AgentDriver: typeof AgentDriver;
  readonly Gate: typeof Gate;
  readonly Bug: typeof Bug;
}

interface EarlierRelease {
  readonly formats: Formats;
  /** It does not know yet what the other release has stored. */
  readonly build: Omit<Build, "readDatabase" | "readAgentFiles">;
}

let loaded: EarlierRelease | undefined;

/** Loads it once in a thread. Throws `ReleaseUnavailable`. */
export function loadEarlierRelease(): EarlierRelease {
  // The release is fixed, and the tests of mixed runs call all that it exports.
  return (loaded ??= adapt(loadScript() as Script));
}

function adapt(script: Script): EarlierRelease {
  // So a failed assertion ends its process, as one of today's code does.
  Object.setPrototypeOf(script.Bug.prototype, Bug.prototype);
  Object.setPrototypeOf(script.Malformed.prototype, Malformed.prototype);
  const build: EarlierRelease["build"] = {
    release: lastRelease,
    createBolt: (boot, now) => script.Bolt.create(boot, now),
    createCodec: (verifier, spannerId) => new script.Codec(verifier, spannerId),
    createDriver: (parts) => new script.Driver(parts),
    runChecks: script.runChecks,
    createAgent: (boot, signer, ports) => new script.AgentDriver(boot, signer, ports),
    createGate: (saved, host) => new script.Gate(saved, host),
    encodeAgentRequest: script.encodeAgentRequest,
    decodeAgentReply: script.decodeAgentReply,
  };
  return { formats: script, build };
}

/**
 * Puts the code of an earlier release behind the interface of a build. Its driver runs over the ports of today, which
 * have only grown. What the simulator calls, and ab8d57b0 lacks, gets a stand-in here.
 */
import { Gate, type GateHost, type SavedAuthors } from "../../src/core/agent/authors-gate.ts";
import type { Bolt } from "../../src/core/bolt/bolt.ts";
import type { AgentDriver } from "../../src/core/driver/agent-driver.ts";
import type { Codec } from "../../src/core/driver/codec.ts";
import type { Driver } from "../../src/core/driver/driver.ts";
import { Bug } from "../../src/core/kernel/assert.ts";
import { Malformed } from "../../src/core/kernel/bytes.ts";
import type { Micros } from "../../src/core/kernel/time.ts";
import type { StatusOutline } from "../../src/core/rooms/status/status.ts";
import type { Build } from "../world/build.ts";
import { oldestRelease, type EarlierName } from "../world/release-names.ts";
import { loadScript } from "./bundle.ts";
import { answerOfToday, requestOfThen } from "./orders.ts";
import type { Formats } from "./storage.ts";

/** What the script of the earlier release exports, by the types of today. */
interface Script extends Formats, Pick<Build, "runChecks" | "encodeAgentRequest" | "decodeAgentReply"> {
  readonly Bolt: typeof Bolt;
  readonly Driver: typeof Driver;
  readonly Codec: typeof Codec;
  readonly AgentDriver: typeof AgentDriver;
  readonly Gate: typeof Gate;
  /** What ab8d57b0 has in place of `Gate`. */
  readonly AuthorsGate: new (disk: Pick<GateHost, "save"> & { readonly saved: SavedAuthors | null }) => Gate;
  readonly Bug: typeof Bug;
}

interface EarlierRelease {
  readonly formats: Formats;
  /** It does not know yet what the other release has stored. */
  readonly build: Omit<Build, "readDatabase" | "readAgentFiles">;
}

const loaded = new Map<EarlierName, EarlierRelease>();

/** Loads it once in a thread. Throws `ReleaseUnavailable`. */
export function loadEarlierRelease(name: EarlierName): EarlierRelease {
  // The release is fixed, and the tests of mixed runs call all that it exports.
  const release = loaded.get(name) ?? adapt(name, loadScript(name) as Script);
  loaded.set(name, release);
  return release;
}

function adapt(release: EarlierName, script: Script): EarlierRelease {
  // So a failed assertion ends its process, as one of today's code does.
  Object.setPrototypeOf(script.Bug.prototype, Bug.prototype);
  Object.setPrototypeOf(script.Malformed.prototype, Malformed.prototype);
  // Releases before 0.3.0 have this method under another name.
  const checkInputs: unknown = Reflect.get(script.Bolt.prototype, "checkFacts");
  if (checkInputs !== undefined) Object.assign(script.Bolt.prototype, { checkInputs });
  // The checks of releases up to 0.4.0 ask for no preview.
  if (!("previewOfPresent" in script.Bolt.prototype))
    Object.assign(script.Bolt.prototype, { previewOfPresent: () => undefined });
  // A report shows no open work of a release before 0.6.0.
  Object.assign(script.Bolt.prototype, { waits: () => ({ operations: [], exchanges: new Map() }) });
  const build: EarlierRelease["build"] = {
    release,
    isOldest: release === oldestRelease,
    createBolt: (boot, now) => script.Bolt.create(boot, now),
    createCodec: (verifier, spannerId) => new script.Codec(verifier, spannerId),
    createDriver: (parts) => new script.Driver(parts),
    runChecks: script.runChecks,
    createAgent: (boot, signer, ports) => new script.AgentDriver(boot, signer, ports),
    createGate: (saved, host) => new script.Gate(saved, host),
    encodeAgentRequest: script.encodeAgentRequest,
    decodeAgentReply: script.decodeAgentReply,
  };
  return { formats: script, build: build.isOldest ? { ...build, ...ofOldest(script) } : build };
}

function ofOldest(script: Script): Pick<Build, "createBolt" | "createDriver" | "createGate"> {
  return {
    createBolt: (boot, now) => withStandIns(script.Bolt.create(boot, now), now),
    createDriver: (parts) => forTodaysHost(new script.Driver(parts)),
    createGate(saved, host) {
      const gate = new script.AuthorsGate({ saved, save: (authors) => host.save(authors) });
      // That release has the same few lines in its program, not in its gate.
      return Object.assign(gate, {
        screen: Gate.prototype.screen.bind(gate),
        whyNotApplied: Gate.prototype.whyNotApplied.bind(gate),
      });
    },
  };
}

/** Adds what the oracles read of a bolt. That release keeps no removal log, and warns of no tokens. */
function withStandIns(bolt: Bolt, createdAt: Micros): Bolt {
  const { ledger } = bolt;
  const recordOrRemoval: typeof ledger.recordOrRemoval = (envoy) => ledger.get(envoy)?.record;
  Object.assign(ledger, { log: { removalsOf: () => [] }, recordOrRemoval });
  const step = bolt.step.bind(bolt);
  let steppedAt = createdAt;
  let outline: StatusOutline | null = null;
  const standIns: Pick<Bolt, "step" | "outline" | "license" | "lastingTokens"> = {
    step(input, now) {
      steppedAt = now;
      outline = null;
      return step(input, now);
    },
    outline: () => (outline ??= outlineOf(bolt, steppedAt)),
    license: () => bolt.checkInputs().time,
    lastingTokens: () => [],
  };
  return Object.assign(bolt, standIns);
}

function outlineOf(bolt: Bolt, now: Micros): StatusOutline {
  const status = bolt.view(now);
  const isStalled = (status.pair?.sending?.stalledSinceMs ?? null) !== null;
  const { phase, policy, storeFailed } = status;
  return { phase, policy, storeFailed, links: bolt.copyPlan().links, isStalled };
}

/** The driver takes the requests of today's operator. It has no use for reports of its disk. */
function forTodaysHost(driver: Driver): Driver {
  const ask = driver.onAdmin.bind(driver);
  const standIns: Pick<Driver, "onAdmin" | "onDisk"> = {
    onAdmin: (user, request, answer, order) =>
      ask(user, requestOfThen(request), (given) => answer(answerOfToday(given)), order),
    onDisk: () => undefined,
  };
  return Object.assign(driver, standIns);
}

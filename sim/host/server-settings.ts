/** Turns a real server.yaml into the settings of a simulated bolt, and names what the simulator does not model. */
import { dirname } from "node:path";
import { parse } from "yaml";
import { readServerConfig } from "../../src/adapters/config/server-config.ts";
import { createProblem, type Problem } from "../../src/adapters/yaml/problem.ts";
import { durationText } from "../../src/adapters/yaml/units.ts";

type Fields = Readonly<Record<string, unknown>>;

export interface ServerSettings {
  readonly file: string;
  /** The name by which the other files know the server. */
  readonly name: string;
  /** The settings that a scenario gives to all bolts, unless one has another value. */
  readonly shared: Fields;
  readonly own: (nameOf: (realName: string) => string) => Fields;
  readonly unmodeled: readonly string[];
}

/** The settings of server.yaml that have an effect here, or that only say what the server is called. */
const modeled =
  /^(?:spanner\.(?:mode|spanner_id|name|patterns|take_rest|snapshot|freshness|transport\.multicast$)|policy\.(?:accept|keep)|license|peers|checkin|envoys|server\.hostname)/u;
/** The simulator has one value of these for all bolts. */
const ofAllBolts: ReadonlySet<string> = new Set(["checkin", "forget_after"]);

export function readServerSettings(text: string, file: string, bolt: string): ServerSettings | readonly Problem[] {
  const read = readServerConfig(text, file, {
    hostname: `${bolt.replaceAll("_", "-")}.example.com`,
    folder: dirname(file),
  });
  if (!read.ok) return read.problems;
  const { config } = read;
  const { standby, standbyOf, sync, journalBytes } = config.peers;
  const isMember = config.mode === "spanner";
  return {
    file,
    name: config.name,
    shared: {
      tier1: durationText(config.tier1Us),
      tier2: durationText(config.tier2Us),
      checkin: durationText(config.checkinUs),
      forget_after: durationText(config.forgetAfterUs),
      keep: config.policyKeep,
      multicast: config.multicast.use !== "off",
      license_mode: config.licenseMode,
      ...(isMember && { spanner_id: config.spannerId }),
    },
    own: (nameOf) => ({
      ...(isMember ? { patterns: config.patterns, take_rest: config.takesRest } : { standalone: true }),
      ...(config.staleAfterUs !== null && { stale_after: durationText(config.staleAfterUs) }),
      ...(config.acceptPolicyOf !== "all" && { accept: config.acceptPolicyOf.map(nameOf) }),
      ...((standby !== null || standbyOf.length > 0) && {
        peers: {
          ...(standby !== null && { standby: nameOf(standby) }),
          standby_of: standbyOf.map(nameOf),
          sync,
          journal: `${journalBytes}B`,
        },
      }),
    }),
    unmodeled: keysIn(parse(text, { logLevel: "silent" })).filter((key) => !modeled.test(key)),
  };
}

/** The section `bolts` of a scenario with the settings of these servers. What the scenario itself says counts first. */
export function withServerSettings(
  written: Fields,
  inherited: Fields,
  servers: ReadonlyMap<string, ServerSettings>,
  warnings: Problem[],
): Fields {
  if (servers.size === 0) return written;
  const nameOf = (real: string): string => [...servers].find(([, { name }]) => name === real)?.[0] ?? real;
  const bolts: Record<string, unknown> = { ...written };
  const each = { ...(written["each"] as Readonly<Record<string, Fields>>) };
  for (const [bolt, { file, shared, own, unmodeled }] of servers) {
    const warn = (message: string): number =>
      warnings.push(createProblem("SCENARIO_INVALID", file, { line: 1, column: 1 }, [], { message }));
    if (unmodeled.length > 0) warn(`The simulator does not model ${unmodeled.join(", ")}.`);
    const differing = Object.entries(shared).filter(([key, value]) => {
      if (key in written) return false;
      const common = inherited[key] ?? (bolts[key] ??= value);
      if (common === value || !ofAllBolts.has(key)) return common !== value;
      warn(`The simulator has one ${key} for all bolts, and takes ${JSON.stringify(common)} for ${bolt} too.`);
      return false;
    });
    const { config: _, ...given } = each[bolt] ?? {};
    each[bolt] = { ...Object.fromEntries(differing), ...own(nameOf), ...given };
  }
  return { ...bolts, each };
}

/** `spanner.transport.multicast`, and so on. */
function keysIn(value: unknown): string[] {
  if (typeof value !== "object" || value === null || Array.isArray(value)) return [];
  return Object.entries(value).flatMap(([key, inner]) => {
    const below = keysIn(inner);
    return below.length === 0 ? key : below.map((rest) => `${key}.${rest}`);
  });
}

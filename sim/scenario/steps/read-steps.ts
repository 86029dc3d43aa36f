/** The steps of scenario files that read lists, runs and journals, and those that put journals to the test. */
import { z } from "zod";
import { reachabilities } from "../../../src/core/fleet-model/fleet-row.ts";
import { commonFacts } from "../../../src/core/fleet-model/packed-facts.ts";
import { policyStates } from "../../../src/core/fleet-model/policy-state.ts";
import { drifts, statuses } from "../../../src/core/fleet-model/run-codec.ts";
import { roles } from "../../../src/core/protocol/access.ts";
import type { AdminRequest } from "../../../src/core/protocol/admin.ts";
import {
  firstPageRequest,
  envoySorts,
  type EnvoyFilter,
  type ReadPreference,
} from "../../../src/core/protocol/envoys.ts";
import { epochMs } from "../../world/clock.ts";
import { givenAs } from "../../world/order-words.ts";
import { moment, name, names, span } from "../fields.ts";
import { tamperings, tamperWithJournal } from "../journal-tampering.ts";
import type { Simulator } from "./operator.ts";
import { on, simulatedStep, stepKind } from "./step.ts";

const notReal = "Only the simulator knows what a true answer is; use list-envoys.";
const text = (about: string): z.ZodOptional<z.ZodString> => z.string().max(300).optional().describe(about);
const of = text("Only this bolt, by any name, also an unknown one.");

const filterFields = {
  of,
  hostname: text("Only hostnames that fit this pattern."),
  status: z
    .union([z.enum(statuses), z.array(z.enum(statuses)).min(1).max(4)])
    .optional()
    .describe("Only envoys with this status, or one of these."),
  policy_state: z.enum(policyStates).optional().describe("Only envoys that are pending, for example."),
  drift: z.enum(drifts).optional().describe("Only envoys with this drift."),
  reachability: z.enum(reachabilities).optional().describe("Only envoys that are online, or offline."),
  misplaced: z.boolean().optional().describe("Only envoys that are misplaced, or are not."),
  policy: z.int().min(0).optional().describe("Only envoys that last ran this version."),
  fact: text("Only envoys whose facts fit these conditions, such as `release=12 kernel<6.1.0-30`."),
  vector: text("A vector; `earlier` is that of the last count-envoys."),
};

const sourceFields = {
  source: z.enum(["local", "fanout"]).optional().describe("From its copies, or by asking every bolt."),
  max_age: span().optional().describe("The greatest age of a copy."),
  fresh: z.boolean().default(false).describe("No copy of a stale bolt is enough."),
};

const pageFields = {
  limit: z.int().min(1).max(1_000).default(3).describe("The size of a page."),
  pages: z.int().min(1).max(1_000).default(20).describe("The most pages that are read."),
  via: names("The bolts that are asked for the later pages, in turn; `on` unless given.").optional(),
  gap: span().prefault("0s").describe("The time between two pages."),
  cursor: text("A cursor for the first page; `earlier` is the last that any list gave."),
};

const timeFields = {
  since: moment.optional().describe("Only what happened from then on."),
  before: moment.optional().describe("Only what happened before then."),
};

const machineFields = {
  machine: z.string().max(300).describe("Any hostname, also an unknown one."),
  digits: z.int().min(1).max(64).optional().describe("Asks by so many digits of that machine's key instead."),
};

type Fields<Shape extends z.core.$ZodLooseShape> = z.output<z.ZodObject<Shape>>;

/** What the operator has kept of earlier answers. */
const nothingKept = (): { cursor: string | null; vector: string | null } => ({ cursor: null, vector: null });

function keptOr(given: string | undefined, kept: string | null): string | null {
  return given === "earlier" ? kept : (given ?? null);
}

function choiceOf(
  step: Fields<typeof filterFields>,
  simulator: Simulator,
): { bolt: string | null; filter: EnvoyFilter; at: string | null } {
  const { hostname = null, status = null, drift = null, reachability = null, misplaced = null, policy = null } = step;
  const policyState = step.policy_state ?? null;
  const filter = {
    hostname,
    status,
    drift,
    reachability,
    policyState,
    misplaced,
    policyVersion: policy,
    ...(step.fact !== undefined && { facts: step.fact }),
  };
  return { bolt: step.of ?? null, filter, at: keptOr(step.vector, simulator.state(nothingKept).vector) };
}

function preferenceOf({ source, max_age, fresh }: Fields<typeof sourceFields>): ReadPreference {
  return { source: source ?? null, maxAgeMs: max_age === undefined ? null : Math.floor(max_age / 1_000), fresh };
}

function wallMsOf(atUs: number | undefined): number | null {
  return atUs === undefined ? null : epochMs + Math.floor(atUs / 1_000);
}

function nameOf({ machine, digits }: Fields<typeof machineFields>, simulator: Simulator): string {
  return digits === undefined ? machine : (simulator.machines(machine)[0]?.id.slice(0, digits) ?? machine);
}

/** Reads a list page by page. The answer of the step is that of the last page. */
function readPages(
  step: Fields<typeof pageFields> & {
    readonly on: string;
    readonly id?: string | undefined;
    readonly follow?: boolean;
  },
  simulator: Simulator,
  requestFor: (cursor: string | null, page: number) => AdminRequest,
): void {
  const kept = simulator.state(nothingKept);
  const read = (cursor: string | null, page: number): void => {
    const server = page === 0 ? step.on : (step.via?.[page % step.via.length] ?? step.on);
    simulator.ask(server, step.id, requestFor(cursor, page), (answer) => {
      const next = step.follow === true && "follow" in answer ? answer.follow : "next" in answer ? answer.next : null;
      if (typeof next !== "string") return;
      kept.cursor = next;
      if (page + 1 < step.pages) simulator.after(step.gap, () => read(next, page + 1));
    });
  };
  read(keptOr(step.cursor, kept.cursor), 0);
}

export const readSteps = [
  stepKind("list-envoys", {
    about: "Somebody asks for all envoys.",
    fields: {
      on,
      source: z.enum(["local", "fanout"]).default("fanout").describe("From its copies, or by asking every bolt."),
    },
    answers: ["envoys", "partial"],
    play: (step, operator) =>
      operator.give(step.on, step.id, {
        request: firstPageRequest(step.source),
        command: ["envoys", "list", `--source=${step.source}`],
      }),
  }),
  stepKind("compare-answers", {
    about: "Every member is asked for all envoys at one vector, both ways; the answers have to agree.",
    fields: {
      on: name("The bolt that gives the vector."),
      source: z.enum(["local", "fanout"]).default("local").describe("How that bolt gets the vector."),
    },
    answers: ["equal", "alone", "differ"],
    play: (step, operator) => operator.compareAnswers(step.on, step.id, step.source),
  }),
  stepKind("verify", {
    about: "The rosters of all reachable bolts are compared.",
    fields: { on },
    answers: ["verify"],
    play: (step, operator) =>
      operator.give(step.on, step.id, {
        request: { type: "verify" },
        command: ["spanner", "status", "--verify"],
      }),
  }),
  simulatedStep("read-envoys", {
    about: "Somebody reads a list of envoys, page by page.",
    fields: {
      on,
      ...filterFields,
      sort: z.enum(envoySorts).default("hostname").describe("The order of the list."),
      descending: z.boolean().default(false).describe("Reverses the order."),
      offset: z.int().min(0).optional().describe("The row at which the first page begins, from 0."),
      ...sourceFields,
      ...pageFields,
    },
    answers: ["envoys", "partial"],
    notReal,
    play: (step, simulator) => {
      const { sort, descending, limit } = step;
      const list = { ...choiceOf(step, simulator), sort, descending, limit, readPreference: preferenceOf(step) };
      readPages(step, simulator, (cursor, page) => {
        return { type: "envoys", ...list, cursor, offset: page === 0 ? (step.offset ?? null) : null };
      });
    },
  }),
  simulatedStep("count-envoys", {
    about: "Somebody counts envoys, and keeps the vector of the answer.",
    fields: {
      on,
      ...filterFields,
      by_facts: z.array(z.enum(commonFacts)).min(1).max(9).optional().describe("Also counts by these facts."),
    },
    answers: ["envoy-counts"],
    notReal,
    play: (step, simulator) =>
      simulator.ask(
        step.on,
        step.id,
        { type: "envoy-counts", ...choiceOf(step, simulator), ...(step.by_facts && { by: step.by_facts }) },
        (answer) => {
          if (answer.type === "envoy-counts") simulator.state(nothingKept).vector = answer.vector;
        },
      ),
  }),
  simulatedStep("show-envoy", {
    about: "Somebody asks for one envoy.",
    fields: { on, ...machineFields, ...sourceFields },
    answers: ["envoy"],
    notReal,
    play: (step, simulator) =>
      simulator.ask(step.on, step.id, {
        type: "envoy-show",
        envoy: nameOf(step, simulator),
        readPreference: preferenceOf(step),
      }),
  }),
  simulatedStep("read-runs", {
    about: "Somebody reads a list of runs, page by page.",
    fields: {
      on,
      of,
      machine: text("Only the runs of this hostname."),
      digits: machineFields.digits,
      number: z.int().min(1).optional().describe("Only runs with this number."),
      status: z.enum(statuses).optional().describe("Only runs with this status."),
      ...timeFields,
      ...pageFields,
    },
    answers: ["runs"],
    notReal,
    play: (step, simulator) => {
      const { machine, number = null, status = null, limit } = step;
      const envoy = machine === undefined ? null : nameOf({ ...step, machine }, simulator);
      const query = { envoy, number, status, sinceMs: wallMsOf(step.since), beforeMs: wallMsOf(step.before), limit };
      readPages(step, simulator, (cursor) => ({ type: "runs", bolt: step.of ?? null, query, cursor }));
    },
  }),
  simulatedStep("show-run", {
    about: "Somebody asks for one run of an envoy.",
    fields: {
      on,
      ...machineFields,
      number: z.int().min(1).optional().describe("Its number; the newest unless given."),
    },
    answers: ["run"],
    notReal,
    play: (step, simulator) =>
      simulator.ask(step.on, step.id, {
        type: "run-show",
        envoy: nameOf(step, simulator),
        number: step.number ?? null,
      }),
  }),
  stepKind("read-failures", {
    about: "Somebody asks which resources fail.",
    fields: { on },
    answers: ["run-failures"],
    play: (step, operator) =>
      operator.give(step.on, step.id, { request: { type: "run-failures" }, command: ["runs", "failures"] }),
  }),
  simulatedStep("read-journal", {
    about: "Somebody reads the journals, page by page.",
    fields: {
      on,
      of,
      kind: z.enum(["order", "event"]).optional().describe("Only entries of this kind."),
      actor: text("Only the orders of this name; that of the operator is `operator`."),
      verb: text("Only entries with this verb."),
      result: text("Only orders with this result."),
      forward: z.boolean().default(false).describe("The oldest first."),
      follow: z.boolean().default(false).describe("The oldest first, and after the last page what is new."),
      ...timeFields,
      ...pageFields,
    },
    answers: ["journal-entries"],
    notReal,
    play: (step, simulator) => {
      const { of: bolt = null, kind = null, actor = null, verb = null, result = null, limit } = step;
      const times = { sinceMs: wallMsOf(step.since), beforeMs: wallMsOf(step.before) };
      const list = { bolt, kind, actor, verb, result, limit, isForward: step.forward || step.follow, ...times };
      readPages(step, simulator, (cursor) => ({ type: "journal-list", ...list, cursor }));
    },
  }),
  simulatedStep("verify-journals", {
    about: "Somebody has the journals verified.",
    fields: { on, of, since: moment.optional().describe("Passes over earlier breaks.") },
    answers: ["intact", "broken"],
    notReal,
    play: (step, simulator) => {
      const request = { type: "journal-verify", bolt: step.of ?? null, sinceMs: wallMsOf(step.since) } as const;
      simulator.ask(step.on, step.id, request, (answer) => {
        if (answer.type === "journal-verified") simulator.recordAnswer(step.id, answer.intact ? "intact" : "broken");
      });
    },
  }),
  simulatedStep("sign-in", {
    about: "Somebody signs in at the pages, which only the journal notes.",
    fields: {
      on,
      role: z.enum(roles).default("viewer").describe("The role of the token."),
      times: z.int().min(1).max(1_000).default(1).describe("How often."),
    },
    answers: ["journal-recorded"],
    notReal: "Real servers are operated without pages.",
    play: ({ on: server, id, role, times }, simulator) => {
      const actor = { name: `some-${role}`, role, address: "192.0.2.1", credential: "session:1" };
      const draft = { kind: "order", verb: "sign-in", actor, input: [], result: "done" } as const;
      for (let count = 0; count < times; count++) simulator.ask(server, id, { type: "journal-record", draft });
    },
  }),
  simulatedStep("end-sign-ins", {
    about: "An owner has the other bolts end the sign-ins of a person.",
    fields: { on },
    answers: ["sign-ins-ended"],
    notReal: "Real servers are operated without an identity provider.",
    play: (step, simulator) =>
      simulator.ask(step.on, step.id, { type: "end-sign-ins", person: "sso:alice:1f3a9c0e", dryRun: false }),
  }),
  simulatedStep("order-as", {
    about: "A bolt relays the order of somebody with this role; the bolt that is to carry it out checks the role.",
    fields: {
      on,
      bolt: name("The other bolt, which the order is about."),
      role: z.enum(roles).describe("The role."),
      order: z.enum(["activate", "resume", "push", "return"]).describe("The order."),
    },
    answers: ["drain", "pushed", "returned"],
    notReal: "A real server checks the role before it relays an order.",
    play: (step, simulator) => {
      const bolt = simulator.keyOf(step.bolt);
      const { order } = step;
      const request: AdminRequest =
        order === "return"
          ? { type: order, bolt, dryRun: false }
          : order === "push"
            ? { type: order, bolt, choice: { type: "all" }, dryRun: false }
            : { type: "drain", bolt, to: null, request: { type: order, dryRun: false } };
      simulator.ask(step.on, step.id, givenAs(step.role, request));
    },
  }),
  simulatedStep("tamper-journal", {
    about: "Somebody with root changes the journal on a server's disk. Servers of a pair are left alone.",
    fields: {
      bolt: name("The server."),
      how: z
        .enum(tamperings)
        .describe("Changes an entry, also its hash, deletes all up to it, or writes the whole chain anew."),
      entry: z.int().min(0).default(0).describe("Which entry, from 0, and round again after the last."),
    },
    notReal: "The database of a running server is locked.",
    play: (step, simulator) => tamperWithJournal(simulator.server(step.bolt), step.how, step.entry),
  }),
] as const;

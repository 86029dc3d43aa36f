/** The questions that one member is asked at the end of every run. Their answers are judged like all others. */
import type { AdminAnswer, AdminRequest } from "../../../src/core/protocol/admin.ts";
import { allEnvoys, envoySorts, type EnvoyFilter, type EnvoyReport } from "../../../src/core/protocol/envoys.ts";
import type { SimProcess } from "../../world/process.ts";
import type { Scene } from "../judge.ts";
import type { RequestOf } from "./readings.ts";

type Ask = (request: AdminRequest) => AdminAnswer | null;

const pagesMax = 8;

function readPages(ask: Ask, request: RequestOf<"envoys" | "runs" | "run-failing" | "journal-list">): AdminAnswer[] {
  const pages: AdminAnswer[] = [];
  for (let cursor: string | null = null; pages.length < pagesMax;) {
    const answer: AdminAnswer | null = ask({ ...request, cursor });
    if (answer === null) break;
    pages.push(answer);
    if (!("next" in answer) || typeof answer.next !== "string") break;
    cursor = answer.next;
  }
  return pages;
}

/** `turn` is any number that differs between runs; it chooses among the options. */
export function askLastQuestions(scene: Scene, server: SimProcess, turn: number, ask: Ask): void {
  const limit = Math.ceil(scene.world.envoys.length / 3) || 1;
  const list = (filter: EnvoyFilter, source: "local" | "fanout", offset: number | null = null): EnvoyReport[] => {
    const order = { sort: envoySorts[turn % envoySorts.length] ?? "hostname", descending: turn % 5 < 2 };
    const readPreference = { source, maxAgeMs: null, fresh: false };
    const page = {
      type: "envoys",
      bolt: null,
      filter,
      ...order,
      cursor: null,
      offset,
      limit,
      at: null,
      readPreference,
    } as const;
    const answers = offset === null ? readPages(ask, page) : [ask(page)];
    return answers.flatMap((answer) => (answer?.type === "envoys" ? answer.envoys : []));
  };
  const rows = list(allEnvoys, turn % 7 < 3 ? "fanout" : "local");
  const policyState = turn % 3 === 0 ? "applied" : (["pending", "no-policy"] as const);
  list(
    { ...allEnvoys, policyState, status: turn % 4 === 0 ? ["converged", "degraded"] : null },
    turn % 2 === 0 ? "fanout" : "local",
  );
  list(allEnvoys, "local", turn % (rows.length + 1));
  ask({ type: "envoy-counts", bolt: null, filter: allEnvoys, at: null });
  if (scene.world.envoys.some(({ allFacts }) => allFacts.length > 1)) {
    const filter = { ...allEnvoys, facts: turn % 2 === 0 ? "release=12" : "kernel>=6.1.0-30 reboot_due=false" };
    list(filter, "local");
    ask({
      type: "envoy-counts",
      bolt: null,
      filter: turn % 3 === 0 ? filter : allEnvoys,
      at: null,
      by: ["release", "kernel"],
    });
  }
  const row = rows[turn % rows.length];
  if (row !== undefined) {
    ask({ type: "envoy-show", envoy: row.hostname, readPreference: { source: null, maxAgeMs: null, fresh: false } });
    ask({ type: "run-show", envoy: row.envoy, number: null });
    judgeMisplaced(scene, server, rows.find(({ misplaced }) => misplaced) ?? row, ask);
  }
  const failures = ask({ type: "run-failures" });
  const [worst] = failures?.type === "run-failures" ? failures.failures : [];
  if (worst !== undefined) {
    const choice = {
      resource: turn % 2 === 0 ? worst.resource : null,
      since: turn % 3 === 0 ? "publish" : null,
    } as const;
    readPages(ask, { type: "run-failing", ...choice, limit, cursor: null });
  }
  ask({ type: "run-trend", span: turn % 2 === 0 ? "day" : "week" });
  const anyRun = { envoy: null, number: null, status: null, sinceMs: null, beforeMs: null };
  readPages(ask, { type: "runs", bolt: null, query: { ...anyRun, limit: 10 * limit }, cursor: null });
  // The runs of a machine that has moved: at its new bolt alone, and at all.
  const moved = rows.find(({ generation }) => generation > 1);
  if (moved !== undefined) {
    const query = { ...anyRun, envoy: moved.envoy, limit: 100 };
    for (const bolt of [moved.bolt, null]) readPages(ask, { type: "runs", bolt, query, cursor: null });
  }
  const anyEntry = {
    bolt: null,
    kind: "order",
    actor: null,
    verb: null,
    result: null,
    sinceMs: null,
    beforeMs: null,
  } as const;
  readPages(ask, { type: "journal-list", ...anyEntry, isForward: turn % 2 === 0, limit: 25, cursor: null });
  const { requests } = scene.history;
  const newest = requests.find(({ request }) => request.type === "journal-list" && !request.isForward)?.answer;
  if (newest?.type === "journal-entries")
    ask({ type: "journal-list", ...anyEntry, kind: null, isForward: true, limit: 25, cursor: newest.follow });
  if (!verify(scene, server, null, ask)) verify(scene, server, server.clock.wallMs(scene.world.loop.nowUs), ask);
}

/**
 * `doctor` warns of a journal from when it is found broken until it is found intact, with all witnesses or with `--since`.
 * False if one is broken.
 */
function verify(scene: Scene, server: SimProcess, sinceMs: number | null, ask: Ask): boolean {
  const before = server.checkInputs().brokenJournals ?? [];
  const answer = ask({ type: "journal-verify", bolt: null, sinceMs });
  if (answer?.type !== "journal-verified") return true;
  const warned = server.checkInputs().brokenJournals ?? [];
  const former = answer.copies.filter(({ standing }) => standing !== "member");
  for (const { name, state } of answer.journals.filter(({ bolt }) => former.every((one) => one.bolt !== bolt))) {
    const isAlone = answer.journals.filter((one) => one.name === name).length === 1;
    const mayStay = sinceMs === null && !answer.complete && before.includes(name) && state !== "broken";
    if (state !== "missing" && isAlone && !mayStay && warned.includes(name) !== (state === "broken"))
      scene.fail("P9", server, `finds the journal of ${name} ${state}, and doctor says otherwise`);
  }
  return answer.intact;
}

/** Misplaced means served by another bolt than routing says, unless an operator put it there against a pattern. */
function judgeMisplaced(scene: Scene, server: SimProcess, row: EnvoyReport, ask: Ask): void {
  const answer = ask({ type: "route-explain", hostname: row.hostname });
  if (answer?.type !== "route") return;
  const { owner, pattern } = answer.route;
  const isMisplaced = owner !== null && owner !== row.bolt && (pattern === null || row.placedBy !== "operator");
  if (isMisplaced !== row.misplaced) scene.fail("P5", server, `is wrong about whether ${row.hostname} is misplaced`);
}

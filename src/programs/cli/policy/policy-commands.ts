/** `config status`, `history` and `diff`: the versions of the fleet's policy. */
import type { Command } from "commander";
import { countText, shortId } from "../../../adapters/wording/amount-text.ts";
import type { Column, HeadingLine } from "../../../adapters/terminal/listing.ts";
import { compareText } from "../../../core/kernel/collections.ts";
import { wallText } from "../../../core/kernel/time.ts";
import { ageColumn } from "../../../adapters/terminal/moments.ts";
import {
  linesText,
  machineStateText,
  noChangeText,
  publisherText,
  unknownPublisherText,
} from "../../../adapters/wording/explanation-text.ts";
import { attachList, attachShow, unanswered, withExample } from "../actions.ts";
import type { CliHost } from "../host.ts";
import { refusalIn, type Answer, type Session } from "../session.ts";
import { addPublishCommands } from "./publish-commands.ts";
import { addExplain } from "./explain-command.ts";
import { linesShown } from "./policy-diff.ts";
import { appliedJson, appliedLines, askApplied, type AppliedJson } from "./applied.ts";
import { addPull } from "./pull-command.ts";
import { changesOf } from "./publish-output.ts";
import type { RolloutJson } from "../../../adapters/status/rollout-json.ts";
import { reachText, isUnderWay, progressText } from "../../../adapters/status/rollout-text.ts";
import { noneLiveText, refusedAbove } from "../../../adapters/status/trouble-text.ts";
import {
  fetchingWords,
  rivalLines,
  servesLive,
  versionTroubleLines,
  versionWord,
} from "../../../adapters/status/version-lines.ts";
import { addFreezeCommands } from "../pauses/pause-commands.ts";
import { askVersions, commitHistory, type Version } from "../git/commit-history.ts";

export interface Outputs {
  readonly "config status": Answer<"config-status"> & {
    readonly refused: Answer<"config-history">["versions"];
    /** The git commit of the live version, if it has one. */
    readonly commit?: string;
    /** Only while one is running or halted. */
    readonly rollout?: RolloutJson;
  } & AppliedJson;
  readonly "config history": Omit<Answer<"config-history">, "next">;
  readonly "config diff": Answer<"config-diff">;
}

type Serving = Answer<"config-status">["bolts"][number];

export function addPolicyCommands(group: Command, host: CliHost): void {
  addPublishCommands(group, host);
  addPull(group, host);
  const status = group
    .command("status")
    .description("The version of the policy that each bolt serves, and on how many machines it is applied.");
  withExample(status, "vigocli config status --watch");
  attachList(status, host, (session) => showStatus(session));
  const history = group
    .command("history")
    .description("The versions that were published; which is live, and by whom.")
    .option("--all", "every version, and not only the newest 200", false);
  withExample(history, "vigocli config history -o wide", "vigocli config history --all -o json");
  attachList<{ all: boolean }>(history, host, (session, { all }) =>
    showHistory(session, all || session.options.filter.length > 0),
  );
  const diff = group
    .command("diff")
    .description("What a version changed against the version before it, by name and in lines.")
    .argument("<version>", "its number, or the beginning of its row")
    .option("--envoy <envoy>", "only what it changed for this machine, with the machine's own values");
  withExample(diff, "vigocli config diff 3", "vigocli config diff 7 --envoy web3");
  attachShow<{ envoy?: string }>(diff, host, (session, { envoy }, [version = ""]) =>
    showChanges(session, version, envoy),
  );
  addExplain(group, host);
  addFreezeCommands(group, host);
}

async function showStatus(session: Session): Promise<void> {
  const { live, ahead, rivals, complete, vacant, bolts: unsorted } = await session.ask("config-status", {});
  const versions = await askVersions(session);
  const counts = live === null ? null : await askApplied(session);
  const rollout = live === null ? undefined : await rolloutUnderWay(session);
  const commit = commitHistory(versions).live?.commit;
  const refused = refusedAbove(versions, live?.version ?? 0);
  const bolts = unsorted.toSorted((a, b) => compareText(a.name, b.name) || compareText(a.bolt, b.bolt));
  const says = (one: Serving): string => {
    if (one.missing !== null) return `no answer: ${one.missing}`;
    if (one.fetching !== undefined) return fetchingWords(one.fetching);
    if (one.serves === null) return live === null ? "nothing published" : "nothing yet";
    return servesLive(one.serves, live, versions) ? "live" : "another";
  };
  const columns: readonly Column<Serving>[] = [
    { name: "NAME", of: ({ name }) => name },
    { name: "KEY", of: ({ bolt }) => shortId(bolt), wide: true },
    {
      name: "VERSION",
      of: ({ serves }) => (serves === null ? "-" : String(serves.version)),
      sortKey: ({ serves }) => serves?.version ?? null,
    },
    { name: "TREE", of: ({ serves }) => shortId(serves?.tree ?? null) },
    { name: "ROW", of: ({ serves }) => shortId(serves?.row ?? null), wide: true },
    { name: "SERVES", of: says, tone: (one) => (says(one) === "live" ? "good" : "warning") },
  ];
  const json = (rows: readonly Serving[]): unknown => ({
    live,
    commit,
    refused,
    ahead,
    rollout,
    ...appliedJson(counts),
    bolts: rows,
    vacant,
    complete,
  });
  const heading: readonly HeadingLine[] = [
    ["live", live === null ? noneLiveText(versions) : `version ${live.version}, tree ${shortId(live.tree)}`],
    ...(commit === undefined ? [] : [["commit", commit] as const]),
    ...(rollout === undefined
      ? []
      : [["rollout", `${progressText(rollout)}; ${reachText(rollout)} (vigocli rollout status)`] as const]),
    ...appliedLines(counts),
    ...(vacant === undefined
      ? []
      : [["not asked", `${vacant.join(", ")} (out of service, without machines)`] as const]),
    ...versionTroubleLines({ versions, ...(rivals && { rivals }) }, ahead, live?.version ?? null),
  ];
  session.show({ rows: bolts, columns, nameOf: ({ name }) => name, json, heading });
  if (!complete) throw unanswered(bolts.filter((one) => one.missing !== null).map(({ name }) => name));
}

/** A refusal does not fail the command: a server that is out of its spanner still has a history. */
async function rolloutUnderWay(session: Session): Promise<RolloutJson | undefined> {
  const answer = await session.ask("rollout-status", {}).catch(refusalIn);
  return "rollout" in answer && answer.rollout !== null && isUnderWay(answer.rollout) ? answer.rollout : undefined;
}

const signedBy: Column<Version> = { name: "SIGNED BY", of: ({ signatures }) => signatures?.by.join(", ") || "-" };
const fromCommit: Column<Version> = { name: "COMMIT", of: ({ commit }) => shortId(commit ?? null) };

/** Reads all pages. It begins again if versions of another bolt arrive meanwhile and change the order of older ones. */
async function wholeHistory(session: Session, retries = 3): Promise<Outputs["config history"]> {
  let page = await session.ask("config-history", {});
  const pages = [page.versions];
  const { rivals } = page;
  try {
    while (page.next !== undefined) {
      page = await session.ask("config-history", { cursor: page.next });
      pages.push(page.versions);
    }
  } catch (caught) {
    if (refusalIn(caught).code !== "CURSOR_INVALID" || retries === 0) throw caught;
    return wholeHistory(session, retries - 1);
  }
  return { versions: pages.reverse().flat(), older: 0, ...(rivals && { rivals }) };
}

async function showHistory(session: Session, all: boolean): Promise<void> {
  const { versions, older, rivals } = await (all ? wholeHistory(session) : session.ask("config-history", {}));
  const columns: readonly Column<Version>[] = [
    { name: "VERSION", of: ({ version }) => String(version), sortKey: ({ version }) => version },
    ageColumn("PUBLISHED", ({ wallMs }) => wallMs),
    { name: "BY", of: ({ authorName }) => authorName ?? "this server", brief: publisherText },
    { name: "TREE", of: ({ tree }) => shortId(tree) },
    { name: "ROW", of: ({ row }) => shortId(row), wide: true },
    {
      name: "STATE",
      of: versionWord,
      brief: (one) => [versionWord(one), ...(one.setbacks ?? [])].join(", "),
      tone: (one) => {
        if (one.setbacks === undefined && versionWord(one) === "live") return "good";
        const isOdd = one.isLive || one.setbacks !== undefined || one.refusedFor !== null || one.isRival === true;
        return isOdd ? "warning" : undefined;
      },
    },
    ...(versions.some(({ signatures }) => signatures !== undefined) ? [signedBy] : []),
    { name: "PERSON", of: ({ by }) => by ?? "", wide: true },
    // Without headers, scripts find the message by its place.
    ...(session.options.headers && versions.some(({ commit }) => commit !== undefined) ? [fromCommit] : []),
    { name: "MESSAGE", of: ({ comment }) => comment },
  ];
  const cut: readonly HeadingLine[] =
    older === 0 ? [] : [["older", `${countText(older, "version")} not shown; --all shows every version`]];
  const heading = [...cut, ...rivalLines(rivals)];
  session.show({
    rows: versions,
    columns,
    nameOf: ({ version }) => String(version),
    json: (rows) => ({ versions: rows, older }),
    heading,
    whenEmpty: "No published versions were found.",
  });
  if (session.isTable && versions.some(({ by }) => by === null)) session.note(unknownPublisherText);
}

async function showChanges(session: Session, text: string, envoy: string | undefined): Promise<void> {
  const answer = await session.ask("config-diff", envoy === undefined ? { version: text } : { version: text, envoy });
  const { version, before, changes, more, diffs = [], machine } = answer;
  const ofMachine: readonly HeadingLine[] =
    machine === undefined
      ? []
      : [
          ["machine", `${machine.hostname}: ${machineStateText(machine.state)}`],
          ["line", linesText(machine)],
        ];
  const facts: readonly HeadingLine[] = [
    ["version", String(version.version)],
    ["compared with", before === null ? "nothing: it is the first" : `version ${before}`],
    ["published", `${wallText(version.wallMs)} by ${publisherText(version)}`],
    ["message", version.comment],
    ...(version.commit !== undefined && session.options.headers ? [["commit", version.commit] as const] : []),
    ...ofMachine,
    ...changesOf({ unseen: null, changes, more }),
  ];
  const withLines = diffs.filter((one) => one.lines.length + one.more > 0);
  session.showFacts(facts, answer, String(version.version), withLines.map(linesShown).join(""));
  if (changes.length === 0) session.note(noChangeText(machine?.hostname));
}

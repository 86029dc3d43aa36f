/**
 * The page `/policy?version=47&envoy=web3`: the version that each bolt serves, the history, what a version changed, and
 * what one machine gets. A rollout stands above them all.
 */
import type { JSX } from "preact";
import { useEffect } from "preact/hooks";
import { countText, shortId } from "../../adapters/wording/amount-text.ts";
import { publisherText, unknownPublisherText } from "../../adapters/wording/explanation-text.ts";
import { appliedText, failedOnLive, unableText, unmatchedText } from "../../adapters/wording/applied-text.ts";
import { changeName, setbackWarning } from "../../adapters/wording/publish-text.ts";
import type { Shape } from "../../adapters/status/bolt-state.ts";
import { isUnderWay, reachText, previewLines } from "../../adapters/status/rollout-text.ts";
import { noneLiveText } from "../../adapters/status/trouble-text.ts";
import { fetchingWords, servesLive, versionTroubleLines, versionWord } from "../../adapters/status/version-lines.ts";
import type { VerbAnswer } from "../admin-api/verbs.ts";
import { ask } from "./ask.ts";
import { boltPath } from "./attention.ts";
import { commandFor, optionText } from "./command.ts";
import { linkOf } from "./counters.tsx";
import { EnvoyPolicy } from "./envoy-policy.tsx";
import { useLive, type Live } from "./live.ts";
import { chosenMachine, MachineField } from "./machine-field.tsx";
import { Blank, Cli, DetailList, Head, Headings, Part, State, Trouble, Waiting } from "./parts.tsx";
import { printable } from "./printable.ts";
import { Action } from "./orders/action.tsx";
import type { OrderDefinition } from "./orders/use-order.ts";
import { AllPauses, freeze, KeptBack } from "./pauses.tsx";
import { Rollout } from "./rollout.tsx";
import { Withdrawn, ChangeTable, VersionChanges, LeftOnMachines } from "./version-changes.tsx";
import { view } from "./view.ts";
import { When } from "./when.tsx";
import type { RolloutJson } from "../../adapters/status/rollout-json.ts";

/** Asks all bolts, so not often. */
const statusEveryMs = 10_000;
/** The time that a new version gets to reach the other bolts, before they are asked for it. */
const spreadingMs = 2_000;

type Serving = VerbAnswer<"config-status">;
type Versions = VerbAnswer<"config-history">;
type Version = Versions["versions"][number];

export function Policy(): JSX.Element {
  const serving = useLive(() => ask("config-status", {}), "", statusEveryMs);
  const history = useLive(() => ask("config-history", {}), "");
  // The parameter `older` has the cursor of the page of the history that is listed instead of the newest.
  const cursor = printable(view.value.get("older"));
  const older = useLive(
    async () => (cursor === null ? null : ask("config-history", { cursor })),
    cursor ?? "",
    statusEveryMs,
  );
  const page = cursor === null ? history : older;
  const staged = useLive(() => ask("rollout-status", {}), "");
  const rollout = staged.value.value?.rollout ?? null;
  const current = serving.value.value;
  const known = history.value.value;
  const versions = known?.versions ?? null;
  const newest = versions?.findLast(({ isLive }) => isLive)?.version ?? null;
  // The first line follows a new version without waiting for the next poll.
  useEffect(() => {
    const isOutdated = current !== null && newest !== null && current.live?.version !== newest;
    const timer = isOutdated ? window.setTimeout(serving.again, spreadingMs) : undefined;
    return () => clearTimeout(timer);
  }, [newest]);
  const chosen = printable(view.value.get("version")) ?? chosenIn(versions ?? []);
  const envoy = chosenMachine();
  const both = [...(older.value.value?.versions ?? []), ...(versions ?? [])];
  const listed = [...new Map(both.map((one) => [one.row ?? one.version, one])).values()];
  const shown = listed.find((one) => nameOf(one, listed) === chosen);
  return (
    <>
      <Head
        title="Policy"
        basis={current === null ? "" : <Basis serving={current} versions={versions ?? []} rollout={rollout} />}
        cli="vigocli config status"
        about={serving}
        acts={
          <>
            {shown !== undefined && known !== null && <Action order={rollBack(shown, known)} />}
            <Action order={freeze} />
          </>
        }
      />
      {current !== null && known !== null && <Troubles serving={current} history={known} />}
      <AllPauses />
      <Rollout answer={staged} live={newest} />
      {versions?.length === 0 ? (
        <Nothing />
      ) : (
        <div class="columns">
          <div>
            <div class="filters fields" role="search">
              <MachineField />
              <span class="muted">What it gets, and what a version changed for it.</span>
              <a href="#history">Other versions</a>
            </div>
            {envoy !== null && <EnvoyPolicy hostname={envoy} />}
            {chosen !== null && <VersionChanges version={chosen} envoy={envoy} />}
            <span id="history" />
            <History history={page} all={listed} chosen={chosen} />
          </div>
          <ByBolt serving={serving} versions={versions ?? []} />
        </div>
      )}
    </>
  );
}

/** What `vigocli config status` finds wrong with the versions. */
function Troubles({ serving, history }: { serving: Serving; history: Versions }): JSX.Element | null {
  const lines = versionTroubleLines(history, serving.ahead, serving.live?.version ?? null);
  if (lines.length === 0) return null;
  return (
    <Part title="Needs attention">
      <DetailList kind="stack" of={lines} />
    </Part>
  );
}

/** The version to show when the URL names none: the live one if it is stored, else the newest that is kept. */
function chosenIn(versions: readonly Version[]): string | null {
  const found =
    versions.find((one) => versionWord(one) === "live") ??
    versions.findLast((one) => versionWord(one) === "kept") ??
    versions.at(-1);
  return found === undefined ? null : nameOf(found, versions);
}

/** How the URL names a version: by its number, or by the id of its row if two versions have the same number. */
function nameOf({ version, row }: Version, versions: readonly Version[]): string {
  const isAlone = versions.filter((one) => one.version === version).length === 1;
  return isAlone || row === null ? String(version) : row.slice(0, 12);
}

function Basis(props: { serving: Serving; versions: readonly Version[]; rollout: RolloutJson | null }): JSX.Element {
  const { serving, versions, rollout } = props;
  const { live: current, bolts } = serving;
  if (current === null) return <>No policy is served: {noneLiveText(versions)}.</>;
  const silent = bolts.filter(({ missing }) => missing !== null);
  // While this bolt fetches the files of the live version, it still serves the one before.
  const isFetched = bolts.some(({ fetching }) => fetching !== undefined);
  const live = versions.find(({ isLive }) => isLive && isFetched) ?? current;
  const behind = bolts.filter((bolt) => bolt.missing === null && stateOf(bolt, live, []).word !== "current");
  const count = bolts.length - silent.length - behind.length;
  return (
    <>
      Version {live.version} is current on {count} of {countText(bolts.length, "bolt")}.{" "}
      {behind.length > 0 && <b>Not on {namesOf(behind)}. </b>}
      {silent.length > 0 && <b>{namesOf(silent)} did not respond. </b>}
      {rollout !== null && isUnderWay(rollout) ? `Version ${rollout.version} ${reachText(rollout)}.` : <Applied />}
    </>
  );
}

/** On how many machines the current version is applied, with links to those that lack it. */
function Applied(): JSX.Element | null {
  const counts = useLive(() => ask("envoy-counts", {}), "").value.value;
  const failed = useLive(() => ask("envoy-counts", failedOnLive), "").value.value?.status.failed;
  if (counts === null) return null;
  const { policyState, status, complete } = counts;
  const failing = status.failed + status.degraded;
  return (
    <>
      It is {appliedText(policyState, failed ?? status.failed)}.{" "}
      {failing > 0 && <a href="/envoys?status=failed,degraded">Failing: {countText(failing, "machine")}.</a>}{" "}
      {!complete && <b>The machines of some bolts are missing or out of date. </b>}
      {policyState.pending > 0 && <a href="/envoys?policyState=pending">Which machines lag?</a>}{" "}
      {policyState["no-policy"] > 0 && <a href="/envoys?policyState=no-policy">Which have no policy?</a>}
    </>
  );
}

function namesOf(bolts: Serving["bolts"]): string {
  return bolts.map(({ name }) => name).join(", ");
}

interface ServingState {
  readonly shape: Shape;
  readonly word: string;
}

function stateOf(
  { serves, fetching, missing }: Serving["bolts"][number],
  current: Serving["live"],
  versions: readonly Version[],
): ServingState {
  if (missing !== null) return { shape: "gone", word: `no response: ${missing}` };
  if (fetching !== undefined) return { shape: "warn", word: fetchingWords(fetching) };
  if (serves === null) return current === null ? { shape: "none", word: "none" } : { shape: "warn", word: "none yet" };
  if (servesLive(serves, current, versions)) return { shape: "good", word: "current" };
  return { shape: "warn", word: serves.version < (current?.version ?? 0) ? "behind" : "another version" };
}

function ByBolt({ serving, versions }: { serving: Live<Serving>; versions: readonly Version[] }): JSX.Element {
  const current = serving.value.value;
  return (
    <Part title="Version by bolt">
      {current === null ? (
        <Waiting columns={["Bolt", "Version", "State"]} about={serving} />
      ) : (
        <table>
          <Headings of={{ Bolt: "", Version: "num", State: "" }} />
          <tbody>
            {current.bolts.map((bolt) => {
              const { shape, word } = stateOf(bolt, current.live, versions);
              return (
                <tr key={bolt.bolt}>
                  <th scope="row">
                    <a href={boltPath({ id: bolt.bolt })}>{bolt.name}</a>
                  </th>
                  <td class="num">{bolt.serves?.version ?? "–"}</td>
                  <td class="text">
                    <State shape={shape}>{word}</State>
                  </td>
                </tr>
              );
            })}
          </tbody>
        </table>
      )}
    </Part>
  );
}

const pushChoices = [
  ["now", "now"],
  ["later", "at their next check-in"],
] as const;

const stacksNote = "If stacks/ still holds the withdrawn version, correct it or run vigocli config pull.";

/** While the live version is disputed, a rollback to it settles that. With authors, the dialog names the command. */
function whyNoRollback(chosen: Version, { versions, isDisputed }: Versions): string | null {
  const { tree, isLive, isHeld, refusedFor, signatures } = chosen;
  if (isLive && isDisputed !== true) return "Choose an older version";
  if (!isHeld) return "This version is not kept here";
  if (refusedFor !== null && signatures === undefined) return "No bolt may serve this version";
  const newest = versions.at(-1);
  return newest?.isLive === true && newest.tree === tree && isDisputed !== true ? "Its content is live already" : null;
}

function rollBack(chosen: Version, known: Versions): OrderDefinition<"config-rollback"> {
  const { version: number, row } = chosen;
  const version = row?.slice(0, 12) ?? String(number);
  return {
    verb: "config-rollback",
    label: "Roll back",
    subject: `version ${number}`,
    off: whyNoRollback(chosen, known),
    fields: [
      { name: "message", label: "Message", initial: `back to version ${number}` },
      { name: "push", label: "Machines apply it", choices: pushChoices },
    ],
    input: (value) => ({ version, message: value("message"), push: value("push") === "now" }),
    command: (value) => {
      const options = optionText("message", value("message")) + (value("push") === "now" ? "" : " --no-push");
      return commandFor(`vigocli config rollback${options}`, version);
    },
    preview: (answer) => <RollbackPreview of={answer} />,
    done: (answer) => {
      const isPushed = answer.rollback?.push === true;
      const atOnce = isPushed
        ? "The machines that it changes are being pushed."
        : "Machines get it at their next check-in.";
      const when = answer.rollout === undefined ? atOnce : "Machines get it wave by wave.";
      const kept = answer.pauses === undefined ? "" : " Those that are frozen or held keep their version.";
      return `Published as version ${answer.version}. ${when}${kept} ${stacksNote}`;
    },
  };
}

function RollbackPreview({ of }: { of: VerbAnswer<"config-rollback"> }): JSX.Element {
  const behind = of.behind?.machines ?? [];
  const warning = setbackWarning(of);
  const toAll = of.pauses === undefined ? "to all machines" : "without waves";
  return (
    <>
      <p>
        <b>
          It will be published {of.rollout === undefined ? toAll : "in waves"} as version {of.version}.
        </b>
      </p>
      {warning !== null && <p class="state warn">{warning}</p>}
      {of.rollout !== undefined && <DetailList kind="stack" of={previewLines(of.rollout)} />}
      <Withdrawn by={of} />
      <KeptBack by={of.pauses} />
      {of.unseen !== null && <State shape="warn">Version {of.unseen} has not arrived here, and is not compared.</State>}
      <ChangeTable changes={of.changes} more={of.more} />
      {of.preview?.texts
        .filter(({ what, before, after }) => what !== "removed" && before !== after)
        .map((one) => ({ ...one, name: changeName(one) }))
        .map(({ name, before, after }) => (
          <details key={name} class="texts">
            <summary>Contents of {name}</summary>
            <DetailList
              kind="stack"
              of={[
                ["Now", <code>{before}</code>],
                ["Afterwards", <code>{after}</code>],
              ]}
            />
          </details>
        ))}
      <LeftOnMachines by={of} />
      {of.unmatched !== undefined && <p class="state warn">{unmatchedText(of.unmatched)}</p>}
      {of.unable?.map(unableText).map((text) => (
        <p key={text} class="state warn">
          {text}
        </p>
      ))}
      {behind.length > 0 && <State shape="warn">Too old to read it: {behind.join(", ")}.</State>}
    </>
  );
}

function History(props: {
  history: Live<Versions | null>;
  all: readonly Version[];
  chosen: string | null;
}): JSX.Element {
  const { history, all, chosen } = props;
  const current = history.value.value;
  return (
    <Part title="History" note={current !== null && current.older > 0 && `${current.older} older versions not listed`}>
      <Trouble about={history} />
      {current === null ? (
        <Waiting columns={["Version", "Published", "By", "Message"]} about={history} />
      ) : (
        <table>
          <Headings of={{ Version: "", Published: "mid", By: "mid", Message: "" }} />
          <tbody>
            {current.versions.toReversed().map((version) => (
              <HistoryRow key={version.row ?? version.version} of={version} all={all} chosen={chosen} />
            ))}
          </tbody>
        </table>
      )}
      {current?.next !== undefined && (
        <p>
          <a href={linkOf("/policy", view.value, "older", current.next)}>Older versions</a>
        </p>
      )}
      {view.value.has("older") && (
        <p>
          <a href={linkOf("/policy", view.value, "older", null)}>Newest versions</a>
        </p>
      )}
      {current?.versions.some(({ by }) => by === null) === true && <p class="muted">{unknownPublisherText}</p>}
    </Part>
  );
}

function HistoryRow(props: { of: Version; all: readonly Version[]; chosen: string | null }): JSX.Element {
  const { version, wallMs, comment, commit, isMissing, refusedFor, setbacks, rollback } = props.of;
  const back = rollback === undefined ? comment : `back to version ${rollback.to}`;
  const word = versionWord(props.of);
  const name = nameOf(props.of, props.all);
  const isChosen = name === props.chosen;
  return (
    <tr class={isChosen ? "at" : ""}>
      <th scope="row">
        <a href={linkOf("/policy", view.value, "version", name)} aria-current={isChosen || undefined}>
          {version}
        </a>{" "}
        {word === "live" ? <span class="tag">current</span> : <span class="muted">{word}</span>}
      </th>
      <td class="mid">
        <When ms={wallMs} />
      </td>
      <td class="mid">{publisherText(props.of)}</td>
      <td class="text">
        <small class="narrow muted">
          <When ms={wallMs} />, by {publisherText(props.of)}
        </small>
        {comment}
        {back !== comment && <span class="muted"> ({back})</span>}
        {commit !== undefined && <span class="muted"> (commit {shortId(commit)})</span>}
        {setbacks !== undefined && (
          <p>
            <State shape="warn">{setbacks.join(", ")}</State>
          </p>
        )}
        {isMissing === true && (
          <p>
            <State shape="warn">Not served here:</State> no bolt has supplied this version.
          </p>
        )}
        {refusedFor !== null && (
          <p>
            <State shape="warn">Served by no bolt:</State> {refusedFor}
          </p>
        )}
      </td>
    </tr>
  );
}

function Nothing(): JSX.Element {
  return (
    <Blank title="No policy yet.">
      <p>Write it in the folder stacks of a server, then publish it there. Machines get it at their next check-in.</p>
      <Cli>vigocli config publish --dry-run</Cli>
    </Blank>
  );
}

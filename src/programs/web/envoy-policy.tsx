/** Which crates a machine gets and why, or that no line matches it. For the pages of an envoy and of the policy. */
import type { JSX } from "preact";
import { countText } from "../../adapters/wording/amount-text.ts";
import {
  conditionStates,
  crateOriginText,
  lineOriginText,
  machineStateText,
  unseenText,
  waitsForText,
  whyNoPolicy,
  withheldText,
} from "../../adapters/wording/explanation-text.ts";
import type { VerbAnswer } from "../admin-api/verbs.ts";
import { ask } from "./ask.ts";
import { commandFor } from "./command.ts";
import { Cli, DetailList, Name, Part, State, Trouble, Waiting } from "./parts.tsx";
import { useLive } from "./live.ts";
import { status } from "./shell.tsx";

type Explained = VerbAnswer<"config-explain">;

const everyMs = 60_000;

export function EnvoyPolicy({ hostname }: { hostname: string }): JSX.Element {
  const { policy, rollout, pauses } = status.value.value ?? {};
  const key = JSON.stringify([hostname, policy?.tree, rollout?.state, rollout?.wave, pauses?.freezes, pauses?.holds]);
  const explained = useLive(() => ask("config-explain", { envoy: hostname }), key, everyMs);
  const current = explained.value.value;
  const version = current?.version ?? null;
  return (
    <Part title="Crates" note={version !== null && `by version ${version} of the policy`}>
      <Trouble about={explained} />
      {current === null ? <Waiting columns={2} about={explained} /> : <Explanation of={current} />}
      <Cli>{commandFor("vigocli config explain", hostname)}</Cli>
    </Part>
  );
}

function Explanation({ of }: { of: Explained }): JSX.Element {
  const { machine, version, unseen, isMatched, line, otherLines, crates, more, hidden } = of;
  const why = whyNoPolicy(of);
  const others = otherLines.map(({ match }) => match).join(", ");
  const changes = `/policy?${new URLSearchParams({ version: String(version), envoy: machine.hostname }).toString()}`;
  return (
    <>
      {machine.state !== "enrolled" && (
        <p>
          <Name>{machine.hostname}</Name> is {machineStateText(machine.state)}.
        </p>
      )}
      {unseen !== null && <p class="state warn">{unseenText(unseen)}</p>}
      {of.waitsFor !== undefined && <p>{waitsForText(of.waitsFor)}</p>}
      {of.withheld !== undefined && <p class="state warn">{withheldText(of.withheld, version)}</p>}
      {why !== null && (
        <p>
          <State shape="warn">No policy.</State> {why}
        </p>
      )}
      {isMatched && (
        <p>
          {line === null ? (
            "A line of envoys.vgo matches it."
          ) : (
            <>
              It matches the line <code>{line.match}</code>, {lineOriginText(line)}.{" "}
              {crates.length === 0 && "That line names no crate."}
            </>
          )}
        </p>
      )}
      {others !== "" && (
        <p class="muted">
          {isMatched ? "Later lines that match too, and give it nothing" : "Lines that come close"}: {others}
        </p>
      )}
      {crates.length > 0 && <DetailList kind="stack" of={crates.map((crate) => [crate.name, <Crate of={crate} />])} />}
      {more > 0 && <p class="muted">{countText(more, "variable")} more.</p>}
      {hidden !== undefined && <p class="muted">{hidden}</p>}
      {hidden === undefined && version !== null && location.pathname !== "/policy" && (
        <p>
          <a href={changes}>What version {version} changed here</a>
        </p>
      )}
    </>
  );
}

function Crate({ of }: { of: Explained["crates"][number] }): JSX.Element {
  return (
    <>
      {countText(of.resources, "resource")}
      {crateOriginText(of)}
      {of.conditions?.map(({ resource, when, state }, at) => (
        <div key={at} class="value">
          <span class="muted">{conditionStates[state]}:</span> <code>{resource}</code> <span class="muted">when</span>{" "}
          <code>{when}</code>
        </div>
      ))}
      {of.variables.map(({ name, value, from, layer }) => (
        <div key={name} class="value">
          <code>
            {name}: {value}
          </code>{" "}
          <span class="muted">
            from the {from === "shared" ? "shared files" : layer === undefined ? from : `layer ${layer}`}
          </span>
        </div>
      ))}
    </>
  );
}

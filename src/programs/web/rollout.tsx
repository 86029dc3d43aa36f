/** The rollout on the page Policy: each wave as a bar of its machines, the cause of a halt, and the orders. */
import type { JSX } from "preact";
import type { Shape } from "../../adapters/status/bolt-state.ts";
import type { RolloutJson, WaveJson } from "../../adapters/status/rollout-json.ts";
import {
  expectedEndText,
  isUnderWay,
  leftOutText,
  nextStepOf,
  progressText,
  remarksOf,
  subjectText,
  unservedVersionText,
  waveMachinesText,
  waveStateText,
} from "../../adapters/status/rollout-text.ts";
import type { VerbAnswer } from "../admin-api/verbs.ts";
import type { Live } from "./live.ts";
import { RolloutActions } from "./orders/rollout-orders.tsx";
import { Cli, countOf, Mix, Part, State, Trouble, type Share } from "./parts.tsx";
import { When } from "./when.tsx";
import { MachineName } from "./machine-name.tsx";

const shapes: Readonly<Record<RolloutJson["state"] | WaveJson["state"], Shape>> = {
  "not begun": "none",
  running: "moves",
  halted: "fail",
  passed: "good",
  finished: "good",
  aborted: "warn",
  superseded: "none",
};

const canaryShapes: Readonly<Record<RolloutJson["canaries"][number]["state"], Shape>> = {
  waiting: "none",
  baking: "moves",
  healthy: "good",
  troubled: "fail",
  excused: "warn",
  unfit: "gone",
};

/** A rollout that has ended stays until a second version has come after it. `live` is the number of the newest. */
export function Rollout(props: {
  answer: Live<VerbAnswer<"rollout-status">>;
  live: number | null;
}): JSX.Element | null {
  const { answer, live } = props;
  const { rollout = null, unserved } = answer.value.value ?? {};
  const newer = unserved !== undefined && (
    <p>
      <State shape="warn">{unservedVersionText(unserved)}.</State>
    </p>
  );
  if (rollout === null || (!isUnderWay(rollout) && rollout.version + 1 < (live ?? 0)))
    return newer === false ? null : <Part title="Rollout">{newer}</Part>;
  const halt = rollout.state === "halted" ? rollout.halts[0] : undefined;
  const next = nextStepOf(rollout);
  const [troubled] = rollout.halts.flatMap(({ hostnames }) => hostnames);
  const end = expectedEndText(rollout, Date.now());
  const progress = progressText(rollout);
  return (
    <Part title="Rollout" note={subjectText(rollout)}>
      {newer}
      <div class="rollout-head">
        <p>
          <span role="status">
            <State shape={shapes[rollout.isWithdrawn ? "aborted" : rollout.state]}>
              {progress.charAt(0).toUpperCase() + progress.slice(1)}
            </State>
          </span>{" "}
          <span class="muted">
            {halt !== undefined && (
              <>
                <When ms={halt.wallMs} />{" "}
              </>
            )}
            · begun <When ms={rollout.startedMs} />
            {end !== null && ` · ${end}`}
          </span>{" "}
          <Trouble about={answer} />
        </p>
        {isUnderWay(rollout) && <RolloutActions of={rollout} />}
      </div>
      <ul class="remarks">
        {remarksOf(rollout).map((text, at) => (
          <li key={at}>{text}</li>
        ))}
        {next !== null && <li>Next: {next}.</li>}
        {troubled !== undefined && (
          <li>
            <a href={envoyPath(troubled)}>View {troubled}</a>
          </li>
        )}
      </ul>
      {rollout.waves.length > 0 && (
        <ol class="waves">
          {rollout.waves.map((wave, at) => (
            <Wave key={at} wave={wave} number={at + 1} rollout={rollout} />
          ))}
        </ol>
      )}
      <Cli>vigocli rollout status</Cli>
    </Part>
  );
}

function envoyPath(hostname: string): string {
  return `/envoys/${encodeURIComponent(hostname)}`;
}

/** The page names so many canaries, those in trouble first. */
const canariesShown = 5;

function Wave({ wave, number, rollout }: { wave: WaveJson; number: number; rollout: RolloutJson }): JSX.Element {
  const parts = partsOf(wave, rollout);
  const counts = parts.flatMap(({ count, word }) => (count > 0 ? `${countOf(count)} ${word}` : []));
  const all = wave.selects.type === "canaries" ? rollout.canaries : [];
  const canaries = all.toSorted((a, b) => Number(a.state === "healthy") - Number(b.state === "healthy"));
  return (
    <li class={`is-${wave.state.replace(" ", "-")}`}>
      <h3>
        Wave {number}: <span>{waveMachinesText(wave)}</span>
      </h3>
      <Mix parts={parts} />
      <p>
        <State shape={shapes[wave.state]}>{waveStateText(wave, number, rollout, Date.now())}</State>
      </p>
      <p class="muted">{[...counts, leftOutText(wave)].filter((text) => text !== "").join(", ")}</p>
      {canaries.slice(0, canariesShown).map(({ hostname, state }) => (
        <p key={hostname}>
          <a href={envoyPath(hostname)}>
            <MachineName of={hostname} />
          </a>{" "}
          <State shape={canaryShapes[state]}>{state}</State>
        </p>
      ))}
    </li>
  );
}

/** The machines that the wave waits for, each in one part. */
function partsOf(wave: WaveJson, { state }: RolloutJson): readonly (Share & { readonly word: string })[] {
  const { machines, given, healthy, failed, silent, off, failingBefore, paused = 0 } = wave;
  const judged = healthy + failed + silent + failingBefore;
  const waiting = wave.state === "passed" ? 0 : machines - Math.max(given, judged) - off - paused;
  return [
    { shape: "good", word: "healthy", count: healthy },
    { shape: state === "running" ? "warn" : "fail", word: "failed", count: failed },
    { shape: "gone", word: "silent", count: silent },
    { shape: "moves", word: "baking", count: Math.max(0, given - judged) },
    { shape: "none", word: "waiting", count: Math.max(0, waiting) },
  ];
}

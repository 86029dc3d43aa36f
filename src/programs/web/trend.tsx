/** Whether failure is rising: charts of the failing envoys over the last day and week, each also as a table. */
import type { JSX } from "preact";
import { trendText, versionsIn } from "../../adapters/wording/run-text.ts";
import type { TrendSpan } from "../../core/protocol/runs.ts";
import type { VerbAnswer } from "../admin-api/verbs.ts";
import { ask } from "./ask.ts";
import { useLive } from "./live.ts";
import { Part, Trouble, countOf, momentText } from "./parts.tsx";
import { Lacking } from "./run-parts.tsx";
import { Table } from "./table.tsx";

type Answer = VerbAnswer<"run-trend">;

const everyMs = 20_000;
/** The label of a publish is as wide as so many steps on a phone. */
const labelSteps = 3;

export function Trend(): JSX.Element {
  return (
    <Part title="Failing envoys over time">
      <div class="trends">
        <Span span="day" />
        <Span span="week" />
      </div>
      <p class="trend-key" aria-hidden="true">
        <span class="failing">failing at the end of a step</span>
        <span class="began">began to fail in it</span>
        <span class="published">version published</span>
      </p>
    </Part>
  );
}

function Span({ span }: { span: TrendSpan }): JSX.Element {
  const answer = useLive(() => ask("run-trend", { span }), span, everyMs);
  const current = answer.value.value;
  return (
    <figure class="trend">
      <figcaption>
        <b>Last {span}</b> {current !== null && <span class="muted">{trendText(current)}</span>}
      </figcaption>
      <Trouble about={answer} />
      {current !== null && (
        <>
          <Chart of={current} />
          <Lacking bolts={current.bolts} />
          <Numbers of={current} />
        </>
      )}
    </figure>
  );
}

function Chart({ of }: { of: Answer }): JSX.Element {
  const { span, steps, publishes } = of;
  const most = Math.max(1, ...steps.flatMap(({ failing, newFailures }) => [failing, newFailures]));
  const versions = steps.map((_, at) => versionsIn(of, at));
  const bar = (kind: string, count: number): JSX.Element | false =>
    count > 0 && <i class={kind} style={{ height: `${(100 * count) / most}%` }} />;
  const peak = countOf(Math.max(...steps.map(({ failing }) => failing)));
  const label = `Last ${span}: ${trendText(of)}. Highest: ${peak}. Publishes: ${publishes.length}. The table below has every step.`;
  return (
    <div class="chart" role="img" aria-label={label}>
      <span class="heights">
        <span>{countOf(most)}</span>
        <span>0</span>
      </span>
      <span class="plot">
        {steps.map(({ startedMs, failing, newFailures }, at) => {
          const version = versions[at]?.at(-1);
          const hasRoom = versions.slice(at + 1, at + labelSteps).every(({ length }) => length === 0);
          const published = version === undefined ? "" : `; published: ${versions[at]?.join(", ")}`;
          const title = `From ${momentText(startedMs)} UTC: ${failing} failing, ${newFailures} began to fail${published}`;
          return (
            <span key={startedMs} class={version === undefined ? undefined : "published"} title={title}>
              {version !== undefined && hasRoom && <b>v{version}</b>}
              {bar("began", newFailures)}
              {bar("failing", failing)}
            </span>
          );
        })}
      </span>
      <span class="axis">
        <span>{span === "day" ? "24 h" : "7 d"} ago</span>
        <span>{span === "day" ? "12 h" : "3.5 d"} ago</span>
        <span>now</span>
      </span>
    </div>
  );
}

function Numbers({ of }: { of: Answer }): JSX.Element {
  const rows = of.steps.map((step, at) => ({ step, versions: versionsIn(of, at) })).reverse();
  return (
    <details>
      <summary>The last {of.span} as a table</summary>
      <Table
        rows={rows}
        columns={[
          ["From (UTC)", ({ step }) => momentText(step.startedMs).slice(5)],
          ["Failing", ({ step }) => countOf(step.failing), "num"],
          ["Envoys", ({ step }) => countOf(step.envoys), "num mid"],
          ["Began", ({ step }) => countOf(step.newFailures), "num"],
          ["Published", ({ versions }) => versions.join(", ")],
        ]}
      />
    </details>
  );
}

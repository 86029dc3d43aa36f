/** Lists the resources that fail now, those on most envoys first. It asks all bolts, so not often. */
import type { JSX } from "preact";
import { useMemo } from "preact/hooks";
import { countText } from "../../adapters/wording/amount-text.ts";
import { ask } from "./ask.ts";
import { live } from "./live.ts";
import { Headings, Part, Trouble, Waiting, countOf, momentText } from "./parts.tsx";

const everyMs = 10_000;
const rows = 5;

export function Failures(): JSX.Element | null {
  const answer = useMemo(() => live(() => ask("run-failures", {}), everyMs), []);
  const current = answer.value.value;
  if (current !== null && current.failures.length === 0) return null;
  const missing = (current?.bolts ?? []).filter(({ source }) => source === "missing").map(({ name }) => name);
  const silent = missing.length === 0 ? "" : `; ${missing.join(", ")} did not respond`;
  return (
    <Part title="Failing resources" note={current !== null && `on ${countText(current.failing, "envoy")}${silent}`}>
      <Trouble about={answer} />
      {current === null ? (
        <Waiting columns={["Resource", "Envoys"]} about={answer} />
      ) : (
        <table>
          <Headings of={{ Resource: "", Envoys: "num", "Since (UTC)": "mid", "For example": "mid" }} />
          <tbody>
            {current.failures.slice(0, rows).map(({ resource, envoys, example, detail, sinceMs }) => (
              <tr key={resource}>
                <th scope="row">
                  <a href={`/envoys/${example.envoy}?run=${example.number}`}>
                    {resource ?? "The policy was not applied"}
                  </a>
                </th>
                <td class="num hot">{countOf(envoys)}</td>
                <td class="mid">{momentText(sinceMs)}</td>
                <td class="text mid">
                  {example.hostname}: <span class="muted">{detail.split("\n", 1)[0]}</span>
                </td>
              </tr>
            ))}
          </tbody>
        </table>
      )}
    </Part>
  );
}

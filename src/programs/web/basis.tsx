/** Says what the numbers of a page are based on: which bolts' data is old, missing, or the last there will be. */
import type { JSX } from "preact";
import type { EnvoyJson } from "../../adapters/status/envoy-json.ts";
import type { StatusJson } from "../../adapters/status/status-json.ts";
import { fateText } from "../../adapters/wording/unserved-text.ts";
import { Age, amountOf } from "./parts.tsx";
import { status } from "./shell.tsx";

export function Basis({ status: { bolts, unserved = [] } }: { status: StatusJson }): JSX.Element {
  const needed = bolts.filter(({ isVacant }) => !isVacant);
  const silent = needed.filter(({ ageMs }) => ageMs === null);
  const old = needed.filter(({ ageMs, marks }) => ageMs !== null && marks.includes("stale"));
  return (
    <>
      {old.map(({ id, name, ageMs }) => (
        <b key={id}>
          Data of {name} is <Age ageMs={ageMs ?? 0} atMs={status.atMs.value} /> old.{" "}
        </b>
      ))}
      {silent.length > 0 && (
        <b>
          {silent.map(({ name }) => name).join(", ")} {silent.length === 1 ? "has" : "have"} not reported.{" "}
        </b>
      )}
      {unserved.map(
        ({ bolt, name, why, counters: { envoys } }) =>
          envoys > 0 && (
            <b key={bolt}>
              Waiting for a bolt: <a href={`/envoys?bolt=${bolt}`}>{amountOf(envoys, "envoy")}</a> of{" "}
              {fateText(name, why)}.{" "}
            </b>
          ),
      )}
    </>
  );
}

/** Whether the envoy's bolt is no member any more, and so has no page. */
export function isBoltGone({ unserved }: EnvoyJson): boolean {
  return unserved === "removed" || unserved === "left";
}

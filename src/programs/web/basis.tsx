/** Says what the numbers of a page are based on: which bolts' data is old, and which have not reported. */
import type { JSX } from "preact";
import type { StatusJson } from "../../adapters/status/status-json.ts";
import { Age } from "./parts.tsx";
import { status } from "./shell.tsx";

export function Basis({ status: { bolts } }: { status: StatusJson }): JSX.Element {
  const silent = bolts.filter(({ ageMs }) => ageMs === null);
  const old = bolts.filter(({ ageMs, marks }) => ageMs !== null && marks.includes("stale"));
  return (
    <>
      {old.map(({ id, name, ageMs }) => (
        <b key={id}>
          Data of {name} is <Age ageMs={ageMs ?? 0} atMs={status.atMs.value} /> old.{" "}
        </b>
      ))}
      {silent.length > 0 && <b>{silent.map(({ name }) => name).join(", ")} has not reported.</b>}
    </>
  );
}

/** The page `/envoys`, which lists and finds the machines of all bolts. */
import type { JSX } from "preact";
import { Basis } from "./basis.tsx";
import { NoEnvoys } from "./overview.tsx";
import { Head, amountOf } from "./parts.tsx";
import { listCommand } from "./roster-filter.tsx";
import { Roster } from "./roster.tsx";
import { status } from "./shell.tsx";
import { view } from "./view.ts";
import { Action } from "./orders/action.tsx";
import { addMachine } from "./orders/enrollment-orders.tsx";
import { listedTotal } from "../../adapters/status/unserved-json.ts";

export function Envoys(): JSX.Element {
  const current = status.value.value;
  const envoys = current === null ? null : listedTotal(current).envoys;
  return (
    <>
      <Head
        title="Envoys"
        basis={
          current !== null && (
            <>
              {amountOf(envoys ?? 0, "envoy")}, as seen by {current.name}. <Basis status={current} />
            </>
          )
        }
        cli={listCommand(view.value, null)}
        about={status}
        acts={<Action order={addMachine} />}
      />
      {envoys === 0 ? <NoEnvoys /> : <Roster bolt={null} label="Envoys of all bolts" />}
    </>
  );
}

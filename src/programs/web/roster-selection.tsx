/**
 * Selecting rows in the list of envoys, and the bar with the orders for them. The selection outlasts scrolling and
 * changes of the filter, so it can be gathered from several searches.
 */
import { signal } from "@preact/signals";
import type { JSX } from "preact";
import type { EnvoyJson } from "../../adapters/status/envoy-json.ts";
import { pushLimits } from "../../core/protocol/push.ts";
import { ask, RefusedByServer } from "./ask.ts";
import { useLive } from "./live.ts";
import { EnvoyActions, PushSelected } from "./orders/envoy-orders.tsx";
import { amountOf } from "./parts.tsx";

/** By key. */
const selected = signal<ReadonlyMap<string, EnvoyJson>>(new Map());

/** While rows are selected, the page offers no order for the whole list, which could be mistaken for theirs. */
export function hasSelection(): boolean {
  return selected.value.size > 0;
}

function select(envoys: readonly EnvoyJson[], isOn: boolean): void {
  const next = new Map(selected.value);
  for (const one of envoys) {
    if (isOn) next.set(one.envoy, one);
    else next.delete(one.envoy);
  }
  selected.value = next;
}

/** The checkbox of one row, or in the heading that of all rows. Its label fills the cell, for fingers. */
export function Checkbox({ of, label }: { of: readonly EnvoyJson[]; label: string }): JSX.Element {
  const count = of.filter(({ envoy }) => selected.value.has(envoy)).length;
  return (
    <label>
      <input
        type="checkbox"
        aria-label={label}
        checked={count > 0 && count === of.length}
        indeterminate={count > 0 && count < of.length}
        onChange={({ currentTarget }) => select(of, currentTarget.checked)}
      />
    </label>
  );
}

const goneEveryMs = 10_000;

async function dropIfGone(envoys: readonly EnvoyJson[]): Promise<void> {
  for (const one of envoys) {
    const refusal: unknown = await ask("envoy-show", { envoy: one.envoy, source: "local" }).catch(
      (caught: unknown) => caught,
    );
    if (refusal instanceof RefusedByServer && refusal.isNoEnvoy) select([one], false);
  }
}

/** `loaded` has newer rows than the selection, which keeps each envoy as it was when it was selected. */
export function Selection({ loaded }: { loaded: readonly EnvoyJson[] | undefined }): JSX.Element | null {
  const envoys = [...selected.value.values()];
  const [first] = envoys;
  // Those that the list lacks are filtered out, scrolled away or removed.
  const unseen = envoys.filter((one) => loaded?.every(({ envoy }) => envoy !== one.envoy));
  void useLive(() => dropIfGone(unseen), unseen.map(({ envoy }) => envoy).join(), goneEveryMs).value;
  if (first === undefined) return null;
  const isTooMany = envoys.length > pushLimits.names;
  return (
    <div class="selection" role="group" aria-label="Selected envoys">
      <p>
        <b>{envoys.length === 1 ? first.hostname : `${amountOf(envoys.length, "envoy")} selected`}</b>{" "}
        <button type="button" class="plain" onClick={() => select(envoys, false)}>
          Clear
        </button>
      </p>
      {envoys.length === 1 ? (
        <EnvoyActions of={loaded?.find(({ envoy }) => envoy === first.envoy) ?? first} />
      ) : (
        <PushSelected envoys={envoys} off={isTooMany ? `Select at most ${pushLimits.names}` : null} />
      )}
    </div>
  );
}

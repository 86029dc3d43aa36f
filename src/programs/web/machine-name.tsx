/** How lists name a machine, so that an ephemeral one is recognized by its role and by what it calls itself. */
import type { JSX } from "preact";
import { knownNames } from "../../adapters/wording/machine-text.ts";
import type { OwnNames } from "../../core/fleet-model/packed-facts.ts";
import { digitsIn } from "../../core/pattern/ephemeral.ts";
import { Name } from "./parts.tsx";

const digitsShown = 6;

/** Shows only the last digits of an ephemeral name. The others stay in the text, so a copy has the whole name. */
export function MachineName({ of, isOneLine = false }: { of: string; isOneLine?: boolean }): JSX.Element {
  const shown = (text: string): JSX.Element => (isOneLine ? <>{text}</> : <Name>{text}</Name>);
  const digits = digitsIn(of);
  if (digits === null) return shown(of);
  const cut = digits.to - digitsShown;
  return (
    <span title={of}>
      {of.slice(0, digits.from)}
      <span class="elided">
        <span>{of.slice(digits.from, cut)}</span>
      </span>
      {shown(of.slice(cut))}
    </span>
  );
}

/** The line below a name. Where it does not fit, the nodename is cut and the address stays. */
export function OwnLine({ of }: { of: OwnNames }): JSX.Element {
  const names = knownNames(of);
  return (
    <small class="own" title={names.join(" ")}>
      {names.map((name, at) => (
        <span key={at}>{name}</span>
      ))}
    </small>
  );
}

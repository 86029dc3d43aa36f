/** The facts of one machine, on its page. Each value leads to the list of all machines that have it. */
import type { JSX } from "preact";
import type { EnvoyJson } from "../../adapters/status/envoy-json.ts";
import { factLines, noFactsText } from "../../adapters/wording/fact-text.ts";
import { factNames } from "../../core/policy/facts.ts";
import { DetailList, Part } from "./parts.tsx";

export function EnvoyFacts({ of: { facts } }: { of: EnvoyJson }): JSX.Element {
  return (
    <Part title="Facts" note={facts !== undefined && "as its agent last told them"}>
      {facts === undefined ? (
        <p class="muted">They are {noFactsText}.</p>
      ) : (
        <DetailList
          kind="stack"
          of={factLines(facts, factNames).map(([name, text]) => [
            name,
            name === "addresses" ? (
              text
            ) : (
              <a href={`/envoys?${new URLSearchParams({ fact: `${name}=${text}` }).toString()}`}>{text}</a>
            ),
          ])}
        />
      )}
    </Part>
  );
}

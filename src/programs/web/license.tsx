/** The page `/license`: what counts against the license, and whether more machines may enroll. */
import type { JSX } from "preact";
import type { Shape } from "../../adapters/status/bolt-state.ts";
import { timeAdvice, timeWarning } from "../../adapters/wording/license-time.ts";
import type { VerbAnswer } from "../admin-api/verbs.ts";
import { ask } from "./ask.ts";
import { boltPath } from "./attention.ts";
import { useLive, type Live } from "./live.ts";
import { Age, Cli, DetailList, Head, Headings, Part, State, Trouble, Waiting, countOf, momentText } from "./parts.tsx";
import { When } from "./when.tsx";

type License = VerbAnswer<"licence">["licence"];

const stages: Readonly<Record<License["stage"], readonly [word: string, shape: Shape]>> = {
  within: ["within the limit", "good"],
  warning: ["nearly used up", "warn"],
  grace: ["limit reached", "warn"],
  blocked: ["no new envoys", "fail"],
};

export function LicensePage(): JSX.Element {
  const license = useLive(async () => (await ask("licence", {})).licence, "");
  const current = license.value.value;
  const [word, shape] = current === null ? ["", "none" as const] : stages[current.stage];
  return (
    <>
      <Head
        title={<>License {current !== null && <State shape={shape}>{word}</State>}</>}
        basis={current === null ? "" : `${current.why} ${seatsText(current)}`}
        cli="vigocli license explain"
        about={license}
      />
      {current !== null && <Terms of={current} />}
      <ByBolt license={license} />
      <Renewal />
    </>
  );
}

function seatsText({ nodes, counted, expected, stage }: License): string {
  const free = Math.max(0, nodes - counted - expected);
  return stage === "within" || stage === "warning" ? `${countOf(free)} more may enroll.` : "";
}

function Terms({ of }: { of: License }): JSX.Element {
  const { id, nodes, counted, expected, mode, expiresMs, blockedAtMs } = of;
  const time = timeWarning(of);
  const nextStage = [["No new envoys from", `${momentText(blockedAtMs ?? 0)} UTC`]] as const;
  return (
    <>
      <DetailList
        of={[
          ["Seats taken", `${countOf(counted + expected)} of ${countOf(nodes)}`],
          ["Just enrolled, moving or unserved", countOf(expected)],
          ...(blockedAtMs === null ? [] : nextStage),
          ["Counts", mode === "local" ? "envoys of this bolt" : "envoys of all bolts"],
          ["License", id ?? "built in"],
          ["Expires", <When ms={expiresMs} none="never" />],
        ]}
      />
      {time !== null && (
        <p class="part">
          <State shape="warn">Clock:</State> {time}. Next: {timeAdvice}
        </p>
      )}
    </>
  );
}

function ByBolt({ license }: { license: Live<License> }): JSX.Element {
  const current = license.value.value;
  if (current === null)
    return <Waiting columns={["Bolt", "Envoys", "Counted", "Limit", "Last seen"]} about={license} />;
  return (
    <Part title="Counted by bolt">
      <table class="snug">
        <Headings of={{ Bolt: "", Envoys: "num", Counted: "num", Limit: "num mid", "Last seen": "num", Why: "mid" }} />
        <tbody>
          {current.bolts.map(({ bolt, name, envoys, weighed, limit, ageMs, why }) => (
            <tr key={bolt}>
              <th scope="row">
                <a href={boltPath({ id: bolt })}>{name}</a>
              </th>
              <td class="num">{ageMs === null ? "?" : countOf(envoys)}</td>
              <td class="num">{countOf(weighed)}</td>
              <td class="num mid">{countOf(limit)}</td>
              <td class="num">
                {ageMs === null ? "–" : ageMs === 0 ? "now" : <Age ageMs={ageMs} atMs={license.atMs.value} />}
              </td>
              <td class="text mid">{why}</td>
            </tr>
          ))}
        </tbody>
      </table>
    </Part>
  );
}

/** The fingerprint of this server, which the authority needs to issue a license. */
function Renewal(): JSX.Element {
  const fingerprint = useLive(() => ask("license-fingerprint", {}), "", 600_000);
  const current = fingerprint.value.value;
  return (
    <Part title="New license" note="issued for this fingerprint, which is safe to mail">
      <Trouble about={fingerprint} />
      {current !== null && <Cli kind="text">{current.fingerprint}</Cli>}
      <p>On this server, install the file:</p>
      <Cli>vigocli license install FILE</Cli>
    </Part>
  );
}

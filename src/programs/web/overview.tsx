/** The page `/`, which shows whether anything is wrong. */
import type { JSX } from "preact";
import { noticesOf, type Notice } from "./attention.ts";
import { Axes, countsOf } from "./counters.tsx";
import { Failures } from "./failures.tsx";
import { Blank, Head, Loading, Part, State, amountOf } from "./parts.tsx";
import { status } from "./shell.tsx";
import { Basis } from "./basis.tsx";
import { FenceAction, isSilent } from "./orders/bolt-orders.tsx";
import { Trend } from "./trend.tsx";
import { Pair } from "./pair.tsx";
import { listedTotal } from "../../adapters/status/unserved-json.ts";

export function Overview(): JSX.Element {
  const current = status.value.value;
  if (current === null)
    return <Loading title="Overview" cli="vigocli spanner status" columns={["Needs attention"]} about={status} />;
  const total = listedTotal(current);
  const isExpected = total.failed + total.degraded > 0;
  return (
    <>
      <Head
        title={<>Overview {current.mode === "spanner" && <span class="tag">{current.spannerId}</span>}</>}
        basis={
          <>
            {amountOf(total.envoys, "envoy")}, as seen by {current.name}. <Basis status={current} />
          </>
        }
        cli="vigocli spanner status"
        about={status}
      />
      <Notices notices={noticesOf(current)} />
      {/* The bolts know of a failure a heartbeat before their counts show it. */}
      {total.envoys > 0 && <Failures isExpected={isExpected} />}
      {total.envoys === 0 ? <NoEnvoys /> : <Axes counts={countsOf(total)} at="/envoys" />}
      {total.envoys > 0 && <Trend />}
      <Pair status={current} />
    </>
  );
}

export function Notices({ notices }: { notices: readonly Notice[] }): JSX.Element {
  return (
    <Part title="Needs attention">{notices.length === 0 ? <p>No issues.</p> : <NoticeList notices={notices} />}</Part>
  );
}

function NoticeList({ notices }: { notices: readonly Notice[] }): JSX.Element {
  const silent = status.value.value?.bolts.filter(isSilent) ?? [];
  return (
    <ul class="notices">
      {notices.map(({ shape, title, text, link, bolt }) => (
        <li key={title}>
          <State shape={shape}>{title}</State>
          <p>{text}</p>
          <p class="acts">
            {silent.map((one) => one.id === bolt && <FenceAction key={one.id} of={one} />)}
            {link !== null && <a href={link.to}>{link.text}</a>}
          </p>
        </li>
      ))}
    </ul>
  );
}

export function NoEnvoys(): JSX.Element {
  return (
    <Blank title="No envoys yet.">
      <p>
        <a href="/enrollment">Create an enrollment token</a>, then run the install command on each machine. Machines
        appear here after their first check-in.
      </p>
      <div class="cli">
        <code>vigocli envoys token create '*.example.com' --count 50 --ttl 7d</code>
      </div>
    </Blank>
  );
}

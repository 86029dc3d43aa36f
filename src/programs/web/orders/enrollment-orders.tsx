/**
 * The orders that add a machine or a bolt. Each creates a token or an invite, shows the command to run on the newcomer,
 * and then watches for the newcomer to appear.
 */
import type { JSX } from "preact";
import { useRef } from "preact/hooks";
import { countText } from "../../../adapters/wording/amount-text.ts";
import { quoted } from "../../../core/kernel/text.ts";
import type { VerbAnswer } from "../../admin-api/verbs.ts";
import { ask } from "../ask.ts";
import { boltPath } from "../attention.ts";
import { commandFor, optionText } from "../command.ts";
import { Cli, State, Trouble } from "../parts.tsx";
import { session } from "../session.ts";
import { boltName } from "./moves.tsx";
import { ShownOnce, ttlField } from "./shown-once.tsx";
import type { OrderDefinition } from "./use-order.ts";
import { useLive } from "../live.ts";
import { globOfToken, isEphemeralPattern } from "../../../core/pattern/ephemeral.ts";
import { allowanceText, lineWarnings, withPipedToken } from "../../../adapters/wording/token-text.ts";
import { usualGroupCount } from "../../../core/protocol/ephemeral.ts";

export const addMachine: OrderDefinition<"token-create"> = {
  verb: "token-create",
  label: "Add a machine",
  fields: [
    {
      name: "pattern",
      label: "Hostname",
      hint: "Or a pattern, such as *.east.example.com. For an autoscaling group: {id}.web.east.example.com.",
    },
    {
      name: "count",
      label: "Machines",
      initial: (value) => String(isEphemeralPattern(value("pattern")) ? usualGroupCount : 1),
      max: 100_000,
      hint: "How many may enroll with it in total. With {id}: at once at each bolt.",
    },
    ttlField("24h"),
  ],
  input: (value) => ({ pattern: value("pattern"), count: Number(value("count")), ttl: value("ttl") }),
  command: (value) =>
    commandFor(
      `vigocli envoys token create --count ${value("count")}${optionText("ttl", value("ttl"))}`,
      value("pattern"),
    ),
  preview: ({ isTotal, lines }, value) => {
    const machines = allowanceText({ pattern: value("pattern"), count: Number(value("count")), isTotal });
    if (!isEphemeralPattern(value("pattern")))
      return (
        `A token will let ${machines} enroll as ${value("pattern")}. ` +
        "Whoever has it gets the policy of any free hostname that it matches, with its secrets."
      );
    return (
      <>
        <p>
          A token will name its machines {value("pattern")}. It allows <b>{machines},</b> counting those that are gone
          and not yet forgotten. Whoever has it gets their policy, with its secrets.
        </p>
        {lineWarnings(lines).map((warning) => (
          <p key={warning}>{warning}</p>
        ))}
      </>
    );
  },
  done: ({ token, voucher }) => (
    <>
      <TokenUse token={token ?? ""} isForGroup={isEphemeralPattern(voucher?.pattern ?? "")} />
      {voucher !== null && <NewMachines token={voucher} />}
    </>
  ),
};

function TokenUse({ token, isForGroup }: { token: string; isForGroup: boolean }): JSX.Element {
  // The line ends in --token so far. The token is never its argument, which all users of the machine could read.
  const install = session.value.value?.install ?? "";
  return isForGroup ? (
    <>
      <ShownOnce text={`token: ${token}`}>
        <b>In the user data of the group,</b> write this to /var/lib/vigo/enroll.conf:
      </ShownOnce>
      <details>
        <summary>If vigo is not in the image</summary>
        <Cli>{install.replace(/ --token$/u, "")}</Cli>
      </details>
    </>
  ) : (
    <>
      <ShownOnce text={withPipedToken(install, token)}>
        <b>On the new machine,</b> run as root:
      </ShownOnce>
      <details>
        <summary>If vigo is installed there already</summary>
        <Cli>{`echo ${token} | vigo enroll --token-file -`}</Cli>
      </details>
    </>
  );
}

/** With more matching envoys than this, the new ones are only counted. */
const comparedMax = 200;

/**
 * Shows the machines that enroll with a new token. The list of envoys does not say which token each used. So once the
 * token has been used, this shows the envoys that match its pattern and were not in the first answer, and one whose
 * hostname is the pattern itself.
 */
function NewMachines({
  token: { id, pattern },
}: {
  token: NonNullable<VerbAnswer<"token-create">["voucher"]>;
}): JSX.Element {
  const found = useLive(
    () => ask("envoys", { hostname: globOfToken(pattern), limit: comparedMax, source: "fanout" }),
    id,
  );
  const tokens = useLive(() => ask("token-list", {}), id);
  const before = useRef<ReadonlySet<string> | null>(null);
  const envoys = found.value.value?.envoys;
  if (envoys !== undefined) before.current ??= new Set(envoys.map(({ envoy }) => envoy));
  const used = tokens.value.value?.vouchers.find((one) => one.id === id)?.used ?? 0;
  const added =
    used === 0
      ? []
      : (envoys ?? []).filter(({ envoy, hostname }) => hostname === pattern || before.current?.has(envoy) !== true);
  return (
    <>
      <p>
        <State shape={used === 0 ? "none" : "good"}>
          {used === 0 ? "Waiting for the machine…" : `${countText(used, "machine")} enrolled.`}
        </State>{" "}
        <Trouble about={tokens} />
      </p>
      {added.map(({ envoy, hostname, boltName: at, status, reachability }) => (
        <p key={envoy}>
          <a href={`/envoys/${envoy}`}>{hostname}</a>{" "}
          {status === "no-data" && reachability === "offline"
            ? `is enrolled at ${at}. Its agent is not connected, and has reported no run.`
            : `checked in at ${at}: ${status.replace("-", " ")}.`}
        </p>
      ))}
    </>
  );
}

export const addBolt: OrderDefinition<"invite"> = {
  verb: "invite",
  label: "Add a bolt",
  fields: [ttlField("24h")],
  input: (value) => ({ ttl: value("ttl") }),
  command: (value) => `vigocli spanner bolt invite${optionText("ttl", value("ttl"))}`,
  preview: () => (
    <>
      <p>
        An invite will let <b>one server of whoever has it</b> join the spanner.
      </p>
      <p>
        <State shape="warn">A member is root on every machine,</State> unless authors sign the policy: it can publish to
        any envoy or take it over. In any case it reads all runs and the policy with its secrets, and can remove envoys
        and admit, drain, fence and remove bolts.
      </p>
      <p>
        A restart of this server voids the invite. To bind it to one key, use the command with <code>--for</code>.
      </p>
    </>
  ),
  done: ({ code, invite }) => (
    <>
      <ShownOnce text={`echo ${quoted(code ?? "")} | vigocli spanner bolt join --code-file -`}>
        <b>On the new server,</b> run:
      </ShownOnce>
      {invite !== null && <NewBolt invite={invite.id} />}
    </>
  ),
};

function NewBolt({ invite }: { invite: string }): JSX.Element {
  const found = useLive(() => ask("invite-show", { invite }), invite);
  const id = found.value.value?.invites[0]?.admitted ?? null;
  if (id === null) return <State shape="none">Waiting for the server…</State>;
  return (
    <State shape="good">
      <a href={boltPath({ id })}>{boltName(id)}</a> has joined.
    </State>
  );
}

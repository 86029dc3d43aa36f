/** What a version of the policy changed, in lines: as a whole, or for one machine. */
import type { JSX } from "preact";
import { countText } from "../../adapters/wording/amount-text.ts";
import { linesText, noChangeText, publisherText } from "../../adapters/wording/explanation-text.ts";
import { otherVersionLines, changeName } from "../../adapters/wording/publish-text.ts";
import type { VerbAnswer } from "../admin-api/verbs.ts";
import { ask } from "./ask.ts";
import { commandFor, optionText } from "./command.ts";
import { Cli, Headings, Name, Part, Trouble, Waiting } from "./parts.tsx";
import { useLive } from "./live.ts";
import { When } from "./when.tsx";

/** What a version changed does not change. */
const everyMs = 600_000;

type Changes = VerbAnswer<"config-diff">;
type Change = Changes["changes"][number] & { readonly lines?: readonly string[]; readonly more?: number };

export function VersionChanges({ version, envoy }: { version: string; envoy: string | null }): JSX.Element {
  const changes = useLive(() => ask("config-diff", { version, envoy }), `${version} ${envoy}`, everyMs);
  const current = changes.value.value;
  const note =
    current !== null &&
    (current.before === null ? "the first: everything is new" : `changes since version ${current.before}`);
  return (
    <Part title={`Version ${current?.version.version ?? version}`} note={note}>
      <Trouble about={changes} />
      {current === null ? (
        <Waiting columns={["Change", "Crate, line or file"]} about={changes} />
      ) : (
        <>
          <p>
            Published <When ms={current.version.wallMs} /> by {publisherText(current.version)}.{" "}
            {current.machine !== undefined && (
              <>
                Only for <Name>{current.machine.hostname}</Name>. Its line: {linesText(current.machine)}.
              </>
            )}
          </p>
          <ChangeTable changes={current.diffs ?? current.changes} more={current.more} on={current.machine?.hostname} />
        </>
      )}
      <Cli>{commandFor(`vigocli config diff${optionText("envoy", envoy)}`, version)}</Cli>
    </Part>
  );
}

/** A "line" is one of the policy's rules that say which machines get which configcrates. */
export function ChangeTable(props: { changes: readonly Change[]; more: number; on?: string | undefined }): JSX.Element {
  const { changes, more, on } = props;
  if (changes.length === 0) return <p>{noChangeText(on)}</p>;
  return (
    <>
      <table class="outcomes">
        <Headings of={{ Change: "", "Line, crate, resource or file": "" }} />
        <tbody>
          {changes.map((change, at) => (
            <tr key={at}>
              <td>{change.what}</td>
              <td class="text">
                {change.name === "order" && change.of !== "crate" ? (
                  `the order of the ${change.of}s`
                ) : (
                  <>
                    {change.of}{" "}
                    <b>
                      <Name>{changeName(change)}</Name>
                    </b>
                  </>
                )}
                <Lines lines={change.lines ?? []} more={change.more ?? 0} />
              </td>
            </tr>
          ))}
        </tbody>
      </table>
      {more > 0 && <p class="muted">{countText(more, "change")} more.</p>}
    </>
  );
}

function Lines({ lines, more }: { lines: readonly string[]; more: number }): JSX.Element | null {
  if (lines.length + more === 0) return null;
  return (
    <pre class="diff">
      {lines.map((line, at) => {
        const text = line === "@" ? "  ..." : `${line.charAt(0)} ${line.slice(1).replaceAll("\\u0009", "\t")}`;
        const Tag = line.startsWith("+") ? "ins" : line.startsWith("-") ? "del" : "span";
        return <Tag key={at}>{text}</Tag>;
      })}
      {more > 0 && <span class="muted">({countText(more, "line")} more; vigocli config pull has all)</span>}
    </pre>
  );
}

/** The versions that a rollback or an abort withdraws. */
export function Withdrawn({ by }: { by: VerbAnswer<"config-rollback"> }): JSX.Element {
  return (
    <>
      {otherVersionLines(by).map(([what, text]) => (
        <p key={text}>
          This {what} {text}.
        </p>
      ))}
    </>
  );
}

/** The resources that a publish drops from the policy, and that stay on the machines. */
export function LeftOnMachines({ by }: { by: VerbAnswer<"config-rollback"> }): JSX.Element | null {
  const stays = by.leaving?.stays.resources ?? [];
  if (stays.length === 0) return null;
  return <p>No longer managed, and left on machines: {stays.map((one) => one.resource).join(", ")}.</p>;
}

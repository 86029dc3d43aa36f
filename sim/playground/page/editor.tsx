/** The editor of the scenario, with the simulator's own errors and warnings at their places. */
import { defaultKeymap, history, historyKeymap, isolateHistory, undo } from "@codemirror/commands";
import { yaml } from "@codemirror/lang-yaml";
import { bracketMatching, syntaxHighlighting } from "@codemirror/language";
import { lintGutter, lintKeymap, setDiagnostics, type Diagnostic } from "@codemirror/lint";
import type { Text } from "@codemirror/state";
import { EditorView, highlightActiveLine, highlightSpecialChars, keymap, lineNumbers } from "@codemirror/view";
import { classHighlighter } from "@lezer/highlight";
import type { JSX } from "preact";
import { useLayoutEffect, useMemo, useRef, useState } from "preact/hooks";
import { problemText, warningText, type Problem } from "../../../src/adapters/yaml/problem.ts";
import { savedFile } from "../protocol.ts";
import type { Session } from "./session.tsx";

export function Editor({ session }: { readonly session: Session }): JSX.Element {
  const place = useRef<HTMLDivElement>(null);
  const view = useMemo(() => createView(session), []);
  const text = session.text.value;
  const outcome = session.outcome.value;
  const [notice, setNotice] = useState("");
  const isInvalid = outcome?.type === "invalid";
  const problems = isInvalid ? outcome.problems : outcome?.type === "played" ? outcome.warnings : [];
  const textOf = (problem: Problem): string =>
    (isInvalid ? problemText(problem) : warningText(problem)).replace(/^\S+ /u, "");
  useLayoutEffect(() => place.current?.append(view.dom), []);
  useLayoutEffect(() => {
    showText(
      view,
      text,
      session.exhibits.some((exhibit) => exhibit.text === text),
    );
    setNotice("");
  }, [text]);
  useLayoutEffect(() => {
    if (outcome === null) return;
    const diagnostics = problems.map((problem): Diagnostic => {
      return {
        ...wordAt(view.state.doc, problem),
        severity: isInvalid ? "error" : "warning",
        message: textOf(problem),
      };
    });
    // The list of problems takes its room from the editor, and must not cover the line that is being typed.
    view.dispatch(setDiagnostics(view.state, diagnostics), { scrollIntoView: isInvalid && view.hasFocus });
  }, [outcome]);
  const goTo = (problem: Problem): void => {
    view.dispatch({ selection: { anchor: wordAt(view.state.doc, problem).from }, scrollIntoView: true });
    view.focus();
  };
  return (
    <section class="source" aria-label="Scenario">
      <div class="controls">
        <button onClick={() => undo(view)}>Undo</button>
        <button onClick={() => setNotice(save(text))}>Save</button>
        <button onClick={() => void copyLink(session).then(setNotice)}>Copy link</button>
        <span class="quiet" role="status">
          {notice}
        </span>
      </div>
      <div class="editor" ref={place} />
      <ul class="problems" aria-label="Problems">
        {problems.map((problem) => (
          <li class={isInvalid ? "violated" : "warning"}>
            <button class="link" onClick={() => goTo(problem)}>
              Line {problem.line}
            </button>{" "}
            {textOf(problem)}
          </li>
        ))}
      </ul>
    </section>
  );
}

/** The Tab key is left to the browser, so that the keyboard can leave the editor. */
function createView(session: Session): EditorView {
  return new EditorView({
    doc: session.text.peek(),
    extensions: [
      [lineNumbers(), lintGutter(), highlightActiveLine(), highlightSpecialChars(), EditorView.lineWrapping],
      [yaml(), syntaxHighlighting(classHighlighter), bracketMatching()],
      [history(), keymap.of([...defaultKeymap, ...historyKeymap, ...lintKeymap])],
      EditorView.contentAttributes.of({ "aria-label": "The scenario as YAML", tabindex: "0" }),
      EditorView.updateListener.of(({ docChanged, state }) => {
        if (docChanged && state.doc.toString() !== session.text.peek()) session.onTyped(state.doc.toString());
      }),
    ],
  });
}

/** Replaces only what differs, as one change that can be undone, and puts the cursor on it. */
function showText(view: EditorView, text: string, isFromTop: boolean): void {
  const old = view.state.doc.toString();
  if (old === text) return;
  const shorter = Math.min(old.length, text.length);
  let head = 0;
  while (head < shorter && old[head] === text[head]) head++;
  let tail = 0;
  while (tail < shorter - head && old.at(-1 - tail) === text.at(-1 - tail)) tail++;
  const anchor = isFromTop ? 0 : text.slice(0, text.length - tail).replace(/\n[^\n]{0,12}$/u, "").length;
  view.dispatch({
    changes: { from: head, to: old.length - tail, insert: text.slice(head, text.length - tail) },
    selection: { anchor },
    annotations: isolateHistory.of("full"),
  });
  // The editor's own scrolling would also move the page away from the picture.
  view.scrollDOM.scrollTop = view.lineBlockAt(anchor).top - view.scrollDOM.clientHeight / 2;
}

function wordAt(doc: Text, { line, column }: Problem): { from: number; to: number } {
  const { from: start, to: end } = doc.line(Math.max(1, Math.min(line, doc.lines)));
  const from = Math.min(end, start + Math.max(0, column - 1));
  return { from, to: from + (/^.[^\s,:\]}]*/u.exec(doc.sliceString(from, end))?.[0].length ?? 0) };
}

/** Returns what to tell the user. */
function save(text: string): string {
  const href = URL.createObjectURL(new Blob([text], { type: "application/yaml" }));
  Object.assign(document.createElement("a"), { href, download: savedFile }).click();
  URL.revokeObjectURL(href);
  return `Play it with: vigosim run ${savedFile}`;
}

/** Returns what to tell the user. */
async function copyLink(session: Session): Promise<string> {
  try {
    await navigator.clipboard.writeText(await session.link());
    return "The link to this moment is copied.";
  } catch {
    return "Copy the link from the address bar.";
  }
}

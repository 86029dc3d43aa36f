/** The playground: the gallery and the editor on one side, and the run on the other. */
import { render, type JSX } from "preact";
import { unpack } from "../../report/viewer/packed.tsx";
import type { Exhibit } from "../protocol.ts";
import { Editor } from "./editor.tsx";
import { Runner } from "./runner.tsx";
import { Session } from "./session.tsx";
import { Stage } from "./stage.tsx";

function Gallery({ session }: { readonly session: Session }): JSX.Element {
  const shownName = session.shown.value?.report.scenario;
  return (
    <nav class="gallery" aria-label="Gallery">
      {session.exhibits.map(({ name, about, text }) => (
        <button title={about} aria-current={name === shownName} onClick={() => session.open(text)}>
          {name}
        </button>
      ))}
    </nav>
  );
}

async function mount(place: HTMLElement): Promise<void> {
  const { exhibits = "", worker = "" } = place.dataset;
  const session = new Session(JSON.parse(await unpack(exhibits)) as Exhibit[], new Runner(await unpack(worker)));
  await session.openAddress();
  addEventListener("hashchange", () => void session.openAddress());
  place.remove();
  render(
    <>
      <header class="top">
        <h1 class="brand">Vigo Spanner playground</h1>
        <p class="side quiet">Servers, called bolts, share one roster by gossip. Their real code runs in this page.</p>
      </header>
      <main class="playground">
        <Gallery session={session} />
        <Stage session={session} />
        <Editor session={session} />
      </main>
    </>,
    document.body.appendChild(document.createElement("div")),
  );
}

const place = document.getElementById("playground");
if (place !== null) void mount(place);
